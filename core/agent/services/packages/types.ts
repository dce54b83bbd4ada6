import { defaultNamespace, didYouMean, fail, message, suggest } from "../../../base/mod.ts";
import type { TypeDetail, TypeSummary } from "../../../tosca/mod.ts";
import type { ServicesContext } from "../services_context.ts";
import type { TypeFilter } from "./views.ts";

type Context = Pick<ServicesContext, "profiles" | "language">;

/** This profile shares type names with other profiles, which take precedence for a short name. */
const simpleProfile = "org.oasis-open.simple:2.0";

export async function listTypes(
  { profiles, language }: Context,
  { namespace = defaultNamespace, kind }: TypeFilter,
): Promise<TypeSummary[]> {
  const all = await language.listTypes(await profiles.of(namespace));
  return all.filter((each) => kind === undefined || each.kind === kind);
}

export async function showType(
  context: Context,
  name: string,
  filter: TypeFilter,
): Promise<TypeDetail> {
  const { profiles, language } = context;
  const { namespace = defaultNamespace, kind } = filter;
  const all = await language.describeTypes(await profiles.of(namespace), name, kind);
  const others = all.filter(({ profile }) => profile !== simpleProfile);
  const found = others.length > 0 ? others : all;
  const nodes = found.filter((each) => each.kind === "node");
  const candidates = nodes.length > 0 ? nodes : found;
  if (candidates.length === 1) return candidates[0];
  if (candidates.length === 0) return await refuseUnknown(context, name, filter);
  const [first, second] = candidates;
  return fail("AGENT_NAME_AMBIGUOUS", {
    what: `The type name "${name}" is ambiguous`,
    why: first.profile === second.profile
      ? `There is a ${candidates.map((each) => `${each.kind} type`).join(" and a ")} of that name`
      : `The profiles ${
        candidates.map((each) => `"${each.profile}"`).join(" and ")
      } each define a type of that name`,
    fix: first.profile === second.profile
      ? message("Specify the kind: ", suggest(`type show ${name} --kind ${first.kind}`))
      : message("Write its full name: ", suggest(`type show ${first.profile}::${first.name}`)),
  });
}

async function refuseUnknown(
  context: Context,
  name: string,
  { namespace, kind }: TypeFilter,
): Promise<never> {
  const all = await listTypes(context, { namespace });
  const other = all.find((each) => each.name === name);
  const among = all.filter((each) => kind === undefined || each.kind === kind);
  return fail("AGENT_TYPE_UNKNOWN", {
    what: `There is no ${kind ? `${kind} ` : ""}type "${name}" in the registered profiles`,
    ...(other && { why: `"${name}" is a ${other.kind} type` }),
    fix: other
      ? message("See it: ", suggest(`type show ${name}`))
      : didYouMean(name, among.map((each) => each.name)) ?? message("See: ", suggest("type list")),
  });
}
