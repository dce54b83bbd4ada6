import { visibleLine } from "../../base/mod.ts";
import type { Command, HttpClient, HttpRequest, Processes } from "../../ports/mod.ts";
import type { ReceiverSpec } from "../../store/mod.ts";
import type { Message } from "./message.ts";

export interface SendPorts {
  readonly processes: Pick<Processes, "run" | "which">;
  readonly http: HttpClient;
}

const timeoutMs = 30_000;
const answerBytesMax = 1024 * 1024;
const whyCharactersMax = 200;

/** How many characters go into one word of a header, which may have 75 bytes (RFC 2047, section 2). */
const wordCharactersMax = 11;

/** Sends a message. Returns why that has failed; the address of a webhook is a secret, and never in it. */
export async function send(
  ports: SendPorts,
  { command, mail, from, webhook, form }: ReceiverSpec,
  message: Message,
): Promise<string | undefined> {
  if (command !== undefined) {
    const env = { KHUTULUN_CLUSTER: message.cluster, KHUTULUN_SUBJECT: message.subject };
    return await run(ports, { argv: ["sh", "-c", command], env, stdin: message.text, timeoutMs });
  }
  if (mail !== undefined) {
    const sendmail = await ports.processes.which("sendmail") ?? "/usr/sbin/sendmail";
    const argv = [sendmail, "-oi", ...from ? ["-f", from] : [], "--", ...mail];
    return await run(ports, { argv, stdin: mailOf(message, mail, from), timeoutMs });
  }
  const url = URL.parse(webhook ?? "");
  if (url === null || !/^https?:$/.test(url.protocol)) return "The webhook has no valid address";
  const request = postOf(url, form ?? formOf(url), message);
  const answer = await ports.http.request(request);
  if ("failure" in answer) return `${url.host}: ${answer.failure.replaceAll(request.url, "…")}`;
  return answer.status < 300 ? undefined : `${url.host} answered ${answer.status}`;
}

async function run({ processes }: SendPorts, command: Command): Promise<string | undefined> {
  const { exit, failure, stderr } = await processes.run(command);
  if (exit === 0) return undefined;
  const name = command.argv[0] === "sh" ? "The command" : "sendmail";
  if (failure === "not-found") return `${name} is not installed`;
  if (exit === undefined) {
    return `${name} ${failure === "timeout" ? "took too long" : "did not run"}`;
  }
  const said = visibleLine(stderr.trim().split("\n").at(-1)!).slice(0, whyCharactersMax);
  return `${name} ended with exit code ${exit}${said && `: ${said}`}`;
}

function mailOf({ subject, text }: Message, to: readonly string[], from?: string): string {
  return [
    ...from ? [`From: ${from}`] : [],
    `To: ${to.join(", ")}`,
    `Subject: ${headerText(subject, "\n ")}`,
    "MIME-Version: 1.0",
    "Content-Type: text/plain; charset=utf-8",
    "Content-Transfer-Encoding: 8bit",
    "Auto-Submitted: auto-generated",
    "",
    text,
  ].join("\n");
}

/** Headers are ASCII. */
function headerText(text: string, gap: string): string {
  if (/^[ -~]*$/.test(text)) return text;
  return text.match(new RegExp(`.{1,${wordCharactersMax}}`, "gsu"))!
    .map((part) => `=?UTF-8?B?${new TextEncoder().encode(part).toBase64()}?=`).join(gap);
}

function formOf({ hostname }: URL): NonNullable<ReceiverSpec["form"]> {
  return hostname === "hooks.slack.com" ? "slack" : hostname.startsWith("ntfy.") ? "ntfy" : "json";
}

function postOf(url: URL, form: ReceiverSpec["form"], message: Message): HttpRequest {
  const { subject, text, news } = message;
  const { origin, pathname, search, username, password } = url;
  const login = new TextEncoder().encode(decodeURIComponent(`${username}:${password}`));
  const post = (headers: Readonly<Record<string, string>>, body: string) => ({
    method: "POST",
    url: `${origin}${pathname}${search}`,
    headers: {
      ...headers,
      ...((username || password) && { authorization: `Basic ${login.toBase64()}` }),
    },
    body,
    timeoutMs,
    bodyBytesMax: answerBytesMax,
  });
  if (form === "ntfy") {
    const priority = news.every(({ kind }) => kind === "ended") ? "default" : "high";
    return post({ title: headerText(subject, " "), priority }, text);
  }
  const body = form === "slack" ? { text: forSlack(`*${subject}*\n${text}`) } : message;
  return post({ "content-type": "application/json" }, JSON.stringify(body));
}

/** A line of a log is not to mention a whole channel. */
function forSlack(text: string): string {
  return text.replaceAll("&", "&amp;").replaceAll("<", "&lt;").replaceAll(">", "&gt;");
}
