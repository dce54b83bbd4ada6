/** Reads types from the profiles in the executable, without an agent. */
import type { TypeDetail, TypeKind, TypeSummary } from "../../../api/mod.ts";
import { didYouMean, fail, message, suggest } from "../../../base/mod.ts";
import {
  describeTypes,
  findProfiles,
  listTypes,
  ToscaFileCache,
  type TypeSources,
} from "../../../tosca/mod.ts";
import type { CliEnvironment } from "../../environment.ts";
import { isKhutulunType } from "./type_examples.ts";

/** The types of the built-in profiles. The methods return the same results as the agent's API. */
export class BuiltInTypes {
  readonly #sources: TypeSources;

  constructor(files: Awaited<ReturnType<CliEnvironment["profiles"]>>) {
    const profiles = [...files].flatMap(([name, each]) =>
      findProfiles(each, { prefix: `${name}/` })
    );
    this.#sources = { profiles, cache: new ToscaFileCache() };
  }

  async list(kind?: TypeKind): Promise<TypeSummary[]> {
    const all = await listTypes(this.#sources);
    return all.filter((each) => kind === undefined || each.kind === kind);
  }

  /** If several types have the name, Khutulun's profile takes precedence, and then node types do. */
  async show(name: string, kind?: TypeKind): Promise<TypeDetail> {
    const all = await describeTypes(this.#sources, name, kind);
    const ofProfile = prefer(all, isKhutulunType);
    const found = prefer(ofProfile, (each) => each.kind === "node");
    if (found.length === 0) return await this.#failUnknown(name, kind);
    if (found.length === 1) return found[0];
    return fail("AGENT_NAME_AMBIGUOUS", {
      what: `The type name "${name}" is ambiguous`,
      why: `There is a ${found.map((each) => `${each.kind} type`).join(" and a ")} of that name`,
      fix: message("Specify the kind: ", suggest(`type show ${name} --kind ${found[0].kind}`)),
    });
  }

  async #failUnknown(name: string, kind: TypeKind | undefined): Promise<never> {
    const other = (await this.list()).find((each) => each.name === name);
    const names = (await this.list(kind)).map((each) => each.name);
    return fail("AGENT_TYPE_UNKNOWN", {
      what: `There is no ${kind ? `${kind} ` : ""}type "${name}" in the built-in profiles`,
      ...(other && { why: `"${name}" is a ${other.kind} type` }),
      fix: other
        ? message("See it: ", suggest(`type show ${name}`))
        : didYouMean(name, names) ?? message("See: ", suggest("type list")),
    });
  }
}

/** Returns the matching types, or all types if none matches. */
function prefer(types: TypeDetail[], matches: (type: TypeDetail) => boolean): TypeDetail[] {
  return types.some(matches) ? types.filter(matches) : types;
}
