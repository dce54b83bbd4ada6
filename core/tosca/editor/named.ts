import type { EditedFile } from "./context.ts";
import { placeIn } from "./node_blocks.ts";

/** The range of a name in its definition. */
export interface NamedPlace {
  readonly start: number;
  readonly end: number;
}

/** Matches the sections whose entries are referenced by name elsewhere in the file. */
const sections = /^(service_template\.(node_templates|inputs|groups)|\w+_types)$/;

/** Returns the range of the name at an offset, if the offset is in the name's definition. */
export function placeOfName(file: EditedFile, offset: number): NamedPlace | undefined {
  const place = placeIn(file, offset);
  if (place?.role !== "key" || !sections.test(place.path.join("."))) return undefined;
  const { text } = file;
  const isQuoted = /["']/.test(text[place.start]);
  return isQuoted ? undefined : { start: place.start, end: place.end };
}
