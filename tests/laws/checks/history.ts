/** The law "history does not matter": compares the hosts after edits with the hosts after a fresh deploy. */
import type { Resource } from "../world.ts";
import { Violation } from "./session.ts";

/** The kinds of resources that only the declared service determines. Data and images have retention periods. */
const comparedKinds = ["unit", "network", "table", "mount"];

/** Settings that depend on which instances share a host, or that record past versions. */
const ignoredLines =
  /^(#|(After|Before|Wants|Requires|PartOf|BindsTo|Description|RestartSec|EnvironmentFile|X-[\w-]+)=|ExecStartPre=|NetworkAlias=khutulun\.)/;

/** Image tags, addresses, automatic ports, digests, replica indexes and hosts. */
const masks: readonly (readonly [RegExp, string])[] = [
  [/(?<=localhost\/khutulun\S+):\S+/g, ""],
  [/\b\d+\.\d+\.\d+\.\d+\b|(?<=mac=)[\da-f:]{17}/g, "ADDRESS"],
  // A port's rules list the other hosts of its clients, and the bridges if a client is on its own host.
  [/(ip saddr \{[^}]*\}|iifname \S*podman\*) accept; */g, ""],
  [/\b2\d{4}\b/g, "PORT"],
  // The placement can limit the number of replicas. The witnesses check that each replica is listed.
  [/(,ADDRESS:(PORT|\d+))+/g, ""],
  [/(?<![a-z\d])[\da-f]{8,}\b/g, "DIGEST"],
  [/(-|\\x2d)\d+b*\b/g, "-N"],
  [/\bh[123]\b/g, "HOST"],
];

function mask(text: string): string {
  return masks.reduce((masked, [pattern, word]) => masked.replaceAll(pattern, word), text);
}

/** A unit needs the folder of start scripts if a dependency with a health check shares its host. */
function withoutStartScripts(text: string): string {
  return text.replace(
    /^RequiresMountsFor=(.*?) ?\S+\/boot\n/m,
    (_, others) => others && `RequiresMountsFor=${others}\n`,
  );
}

/**
 * Options that record the past. After a start-first update, a container has its usual name as an alias. A file of variables may only
 * count the renewals of certificates, and the witnesses check all variables.
 */
const ignoredOptions = /^"?(--network-alias=khutulun\.|--env-file=)/;

/** An elastic network has a unit only while its containers are on several hosts. */
function compared(resources: readonly Resource[]): Resource[] {
  return resources.filter(({ kind, name, text = "" }) =>
    comparedKinds.includes(kind) && !name.endsWith(".env") && !text.includes("type vxlan")
  );
}

function factsOf(resources: readonly Resource[]): Set<string> {
  return new Set(
    compared(resources).flatMap(({ kind, name, text = "" }) => {
      const parts = withoutStartScripts(text).replaceAll("\\\n", " ").split("\n")
        .filter((line) => !ignoredLines.test(line))
        .flatMap((line) => line.split(/ (?="?--|localhost\/)/)).filter((part) =>
          !ignoredOptions.test(part)
        );
      return ["", ...parts].map((part) => mask(`${kind} ${name} ${part}`).trim());
    }),
  );
}

/** Returns the resources whose names an earlier observation lacks. */
export function addedResources(before: readonly Resource[], now: readonly Resource[]): string[] {
  const namesOf = (resources: readonly Resource[]): Set<string> =>
    new Set(compared(resources).map(({ kind, name }) => mask(`${kind} ${name}`)));
  return [...namesOf(now).difference(namesOf(before))];
}

export function checkSameResources(edited: readonly Resource[], fresh: readonly Resource[]): void {
  const [after, only] = [factsOf(edited), factsOf(fresh)];
  const lines = [
    ...[...after.difference(only)].slice(0, 4).map((fact) => `only after the edits: ${fact}`),
    ...[...only.difference(after)].slice(0, 4).map((fact) => `only after a fresh deploy: ${fact}`),
  ];
  if (lines.length > 0) throw new Violation("history", "resources", lines.join("\n"));
}
