/** `doctor --report`: writes a bug report as plain text, so that the user can read it before sending it. */
import { fail, formatServiceRef, visibleLine } from "../../base/mod.ts";
import type { AgentFlags } from "../client/with_agent.ts";
import type { CliEnvironment } from "../environment.ts";
import { awaitWrite, writePrivate } from "../files/user_files.ts";
import { filterLogLine } from "./agent_log.ts";
import { gatherFacts, type Part, type ReportFacts } from "./gather.ts";
import { ReportFilter } from "./report_filter.ts";

const heading = "Khutulun bug report";

type Row = readonly (string | undefined)[];

interface Section extends Part<readonly Row[]> {
  readonly title: string;
}

export async function writeReport(
  env: CliEnvironment,
  flags: AgentFlags,
  path: string,
): Promise<void> {
  if (path !== "-") await refuseOtherFile(env, path);
  env.stderr.write("gather versions, checks, events and the agent's log\n");
  const [facts, { kind, architecture, runtime }] = await Promise.all([
    gatherFacts(env, flags),
    env.build(),
  ]);
  const filter = new ReportFilter({ names: namesIn(facts), values: facts.inputValues });
  const sections = sectionsOf(facts, filter);
  const text = [
    `${heading}, ${new Date(env.nowMs()).toISOString()}\n` +
    `Command line: ${env.version} (${kind}, ${architecture}, ${runtime})\n`,
    ...sections.map((each) => formatSection(each, filter)),
  ].join("\n");
  if (path === "-") env.stdout.write(text);
  else await awaitWrite(path, writePrivate(env, path, text));
  const missing = Map.groupBy(
    sections,
    ({ problem }) => [problem?.what, problem?.why].filter(Boolean).join(": "),
  );
  for (const [reason, group] of missing) {
    if (reason) {
      env.stderr.write(`Not included (${group.map(({ title }) => title).join(", ")}): ${reason}\n`);
    }
  }
  if (path === "-") return;
  env.stdout.write(
    `Wrote "${path}". It contains names and addresses, so read it before you send it\n`,
  );
}

async function refuseOtherFile({ files }: CliEnvironment, path: string): Promise<void> {
  const found = await files.stat(path);
  if (found?.kind !== "file" || found.sizeBytes === 0) return;
  const start = await awaitWrite(path, files.readPart(path, 0, heading.length));
  if (new TextDecoder().decode(start) === heading) return;
  fail("CLI_FILE", {
    what: `Cannot write "${path}"`,
    why: "The file exists, and is not an earlier report",
    fix: "Name another file",
  });
}

function namesIn({ status, hosts, services, instances, events }: ReportFacts): string[] {
  return [
    status.value?.host,
    status.value?.cluster.name,
    ...hosts.value?.map(({ name }) => name) ?? [],
    ...services.value?.flatMap(({ ref }) => [formatServiceRef(ref), ref.namespace, ref.service]) ??
      [],
    ...instances.value?.flatMap(({ id, node }) => [id, node]) ?? [],
    ...events.value?.flatMap((each) => [each.host, serviceOf(each), each.item]) ?? [],
  ].filter((name) => name !== undefined);
}

function sectionsOf(facts: ReportFacts, filter: ReportFilter): Section[] {
  return [
    section("This machine", facts.machine, (lines) => lines.map((line) => [line])),
    section("Agent", facts.status, (agent) => [
      [
        agent.host,
        agent.version,
        `systemd=${agent.systemd}`,
        `state=${agent.state}`,
        agent.isolated?.code,
      ],
      ...agent.members?.map(({ name, gossip }) => ["member", name, gossip]) ?? [],
      ...agent.plugins.map(({ name, version, digest }) => ["plugin", name, version, digest]),
    ]),
    section(
      "Hosts",
      facts.hosts,
      (hosts) =>
        hosts.map(({ name, liveness, version, cordoned, drained, lost, load, facts }) => [
          name,
          liveness,
          version,
          JSON.stringify({ cordoned, drained, lost, load, ...facts }),
        ]),
    ),
    section("Checks", facts.checks, (checks) =>
      checks.map(({ check, status, message }) => [
        status,
        check,
        // The error for a damaged document can quote the document, and another failure can quote an input.
        check === "services" || status !== "ok" && facts.hasUnknownInputs
          ? filter.summarise(message)
          : filter.redact(message),
      ])),
    section(
      "Services",
      facts.services,
      (services) =>
        services.map(({ ref, phase, ready, wanted, generation }) => [
          formatServiceRef(ref),
          phase,
          `ready=${ready}/${wanted}`,
          `generation=${generation}`,
        ]),
    ),
    section(
      "Instances that are not ready",
      facts.instances,
      (instances) =>
        instances.filter(({ state }) => state !== "ready").map((
          { ref, id, type, host, phase, code, why },
        ) => [
          formatServiceRef(ref),
          id,
          type,
          host,
          phase,
          code,
          why && filter.summarise(why),
        ]),
    ),
    section("Events", facts.events, (events) =>
      events.map((event) => [
        event.at,
        event.host,
        event.type,
        serviceOf(event),
        event.item,
        filter.summarise(event.message),
      ])),
    section("Agent log", facts.log, (lines) => lines.map((line) => [filterLogLine(line, filter)])),
  ];
}

function section<Value>(
  title: string,
  { value, problem }: Part<Value>,
  rowsOf: (value: Value) => readonly Row[],
): Section {
  return { title, problem, value: value === undefined ? [] : rowsOf(value) };
}

function formatSection({ title, value = [], problem }: Section, filter: ReportFilter): string {
  const rows = problem
    ? [[
      "Not included:",
      problem.code,
      filter.summarise(problem.what),
      filter.summarise(problem.why ?? ""),
    ]]
    : value;
  const lines = rows.map((row) => visibleLine(row.filter(Boolean).join("  ")));
  return `== ${title}\n${lines.join("\n") || "None"}\n`;
}

function serviceOf(
  { namespace, service }: { readonly namespace?: string; readonly service?: string },
): string | undefined {
  return namespace && service && formatServiceRef({ namespace, service });
}
