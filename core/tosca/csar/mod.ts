/**
 * Reads Cloud Service Archives (CSAR, TOSCA 2.0, section 17) in zip, tar and gzipped tar format, with or without
 * TOSCA.meta.
 *
 * `openArchive` reads the file list and extracts files on demand, within size limits. Entries that escape the archive
 * are rejected.
 */
export {
  openArchive,
  openArchiveFrom,
  type OpenedArchive,
  openFolder,
  otherDefinitions,
  unpackArchive,
} from "./open.ts";
export type { ArchiveMember, ArchiveSource } from "./source.ts";

/** Lists the files of a tar archive by position. The reader is imported on demand. */
export const listTar: typeof import("./tar.ts").listTar = async (source) =>
  (await import("./tar.ts")).listTar(source);
