/** Checks before an upload whether the hosts can run its builds. */
import * as z from "zod";
import { hasCapability, olderAgentProblem, type Problem, problem } from "../../../base/mod.ts";
import { imageBuilder } from "../../../plugin/mod.ts";
import type { Infer } from "../../runtime/api/schemas.ts";
import { askHosts } from "../../runtime/members/ask_hosts.ts";
import { expectedHosts } from "../packages/host_versions.ts";
import type { RequirementChecker } from "../packages/requirement_checker.ts";
import type { ServicesContext } from "../services_context.ts";

export type BuildCheckContext = ServicesContext & {
  readonly requirementChecker: RequirementChecker;
};

/** A large cluster is only sampled. */
const hostsMax = 32;
const timeoutMs = 5_000;

export const buildNeeds = z.strictObject({
  /** A link that leaves its build context. */
  link: z.string().max(8_192).optional(),
  /** Each piece of syntax, with the first version of podman that may have it. */
  syntax: z.array(z.strictObject({
    name: z.string().max(64),
    podman: z.string().regex(/^\d{1,3}\.\d{1,3}$/),
    file: z.string().max(4_096),
    line: z.number().int().min(1),
  })).max(32),
});

export async function buildProblems(
  context: BuildCheckContext,
  { link, syntax }: Infer<typeof buildNeeds>,
): Promise<Problem[]> {
  const hosts = await expectedHosts(context);
  const older = link !== undefined && hosts.find((each) => !hasCapability(each, "builds"));
  if (older) {
    return [olderAgentProblem(older, "builds", { what: `Cannot upload the link "${link}"` })];
  }
  if (syntax.length === 0) return [];
  const requirements = [{ name: imageBuilder, podman: undefined }, ...syntax]
    .map(({ name, podman }) => ({
      id: name,
      feature: name,
      isOptional: true,
      programs: [imageBuilder],
      version: podman,
    }));
  const asked = hosts.filter(({ id }) => context.membership.liveness(id) === "alive").slice(
    0,
    hostsMax,
  );
  const answers = await askHosts<readonly { readonly id: string }[]>(
    context,
    asked.map(({ id }) => id),
    {
      timeoutMs,
      local: () => context.requirementChecker.unmet(requirements),
      remote: (peer) => peer.unmetRequirements(requirements),
    },
  );
  // The plan reports a host that has no podman, or that does not answer.
  const lacks = (host: string, name: string): boolean =>
    answers.get(host)?.value?.some(({ id }) => id === name) ?? false;
  return syntax.flatMap(({ file, line, name }) => {
    const host = asked.find(({ id }) => lacks(id, name) && !lacks(id, imageBuilder));
    return host === undefined ? [] : problem("AGENT_BUILD_SYNTAX", {
      severity: "warning",
      what: `The ${imageBuilder} of host "${host.name}" does not support ${name}`,
      where: { position: { file, line, column: 1 } },
      why: "The build will fail there, unless it skips this stage",
      fix:
        "Rewrite the instruction, or build with your own Docker: set KHUTULUN_IMAGE_TOOL=docker, and add --with-images",
    });
  });
}
