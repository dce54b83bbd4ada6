/** Reads the agent's log from this host's journal, and filters it for a bug report. */
import { fail } from "../../base/mod.ts";
import type { CliEnvironment } from "../environment.ts";
import { omit, type ReportFilter } from "./report_filter.ts";

const logLinesMax = 2_000;

/** The fields of log entries that hold only names, addresses and codes. */
const plainFields: ReadonlySet<string> = new Set([
  ...["namespace", "service", "host", "instance", "node", "plugin", "run", "type", "mode", "port"],
  ...["state", "socket", "what", "subject", "outcome", "code", "until"],
]);

/** A field as `lineLogger` writes it. */
const logField = / (\w+)=("(?:[^"\\]|\\.)*"|\S*)/g;
const journalLine = /^(\d\S+ (\S+?)(?:\[\d+\])?: )(.*)$/;
/** The start of a gossip entry, of a line of a printed problem, or of an uncaught error. */
const fixedLabel = /^ *((Gossip|what|why|fix|error|(Uncaught (\(in promise\) )?)?\w*Error): +)+/;

/** Returns the newest lines of the system's unit and the user's unit. */
export async function readAgentLog(env: CliEnvironment): Promise<string[]> {
  let errors = "";
  const run = await env.runProgram([
    ...["journalctl", "--quiet", "--all", "--no-hostname", "--utc", "--output=short-iso"],
    ...["--unit=khutulun.service", "--user-unit=khutulun.service", `--lines=${logLinesMax}`],
    // The programs that the agent starts log under its unit too.
    ...["--identifier=khutulun", "--identifier=systemd"],
  ], (bytes) => errors += new TextDecoder().decode(bytes));
  if (run === undefined || run.exit !== 0 || run.sizeBytes === 0) {
    fail("CLI_FILE", {
      what: "Cannot read the agent's log",
      why: run === undefined
        ? "This machine has no journalctl"
        : errors.trim() || "The journal has no entries of the agent that this user may read",
      fix: "Run the command on the agent's host, as the agent's user",
    });
  }
  return new TextDecoder().decode(await run.readPart(0, run.sizeBytes)).trimEnd().split("\n");
}

export function filterLogLine(line: string, filter: ReportFilter): string {
  const [, head, program, text] = journalLine.exec(line) ?? [];
  if (program === "systemd") return head + filter.redact(text);
  if (program !== "khutulun") return omit(line);
  const label = fixedLabel.exec(text)?.[0] ?? "";
  return head + label + filterEntry(text.slice(label.length), filter);
}

function filterEntry(text: string, filter: ReportFilter): string {
  const matches = [...text.matchAll(logField)];
  const message = text.slice(0, matches.at(0)?.index);
  if (message.endsWith(":") || filter.summarise(message) !== message) {
    // The removed text may continue with words that look like fields.
    const names = matches.filter(([, name, value]) =>
      plainFields.has(name) && filter.isName(value)
    );
    return filter.summarise(text, message.length) + names.map(([field]) => field).join("");
  }
  const isOfService = matches.some(([, name]) => name === "service");
  const fields = matches.flatMap(([, name, written]) => {
    const value = written.startsWith('"') ? written.slice(1, -1).replaceAll('\\"', '"') : written;
    if (plainFields.has(name)) return `${name}=${filter.summarise(value)}`;
    if (name !== "why" && name !== "error") return [];
    const label = fixedLabel.exec(value)?.[0] ?? "";
    return `${name}=${
      isOfService ? omit(value) : label + filter.summarise(value.slice(label.length))
    }`;
  });
  return [message, ...fields].join(" ");
}
