/** The model of `lab/witness.py`. */
import type { MemoryDisk } from "../../../core/sim/mod.ts";
import { type LostRequest, unprovenAnswer, type WitnessRecord } from "../world.ts";
import { readText, writeText } from "./disk.ts";
import type { Launch } from "./launch.ts";

const startMs = 150;
const slowStartMs = 1_500;

export interface WitnessHost {
  readonly name: string;
  readonly disk: MemoryDisk;
  nowMs(): number;
  newToken(): string;
  /** Returns the answer of an endpoint, or an error that starts with `!`. */
  request(from: Witness, endpoint: string, login?: string): string;
}

export class Witness {
  readonly role: string;
  readonly version: string;
  readonly #words: readonly string[];
  readonly #files: Record<string, string>;
  readonly #listensAtMs: number;
  #listed = new Map<string, string[]>();

  constructor(
    readonly host: WitnessHost,
    readonly launch: Launch,
    readonly pid: number,
    readonly unit?: string,
  ) {
    const { argv, env } = launch;
    [this.role, this.version, ...this.#words] = argv.slice(argv.findIndex(isWitness) + 1);
    this.#listensAtMs = host.nowMs() + (this.has("slow") ? slowStartMs : startMs);
    const read = (path: string): string => this.#read(path);
    this.#files = Object.fromEntries([
      ...Object.entries(env).filter(([name]) => /^LAW_.*_FILE$/.test(name)).map((
        [name, path],
      ) => [name, read(path)]),
      ...[...this.#values("file"), ...this.#values("keep")].map((
        [label, path],
      ) => [label, read(path)]),
      ...this.#values("text"),
      ...this.#values("pem").map((
        [label, path],
      ) => [label, read(path).replace(/^[^]*-----BEGIN[^]*/, "PEM")]),
    ]);
    this.writeTokens(false);
    this.reload();
  }

  has(flag: string): boolean {
    return this.#words.includes(flag);
  }

  /** Describes the first file of the built folder that is missing, or has changed since the start. */
  folderFault(): string | undefined {
    const [fault] = this.#values("keep").flatMap(([label, path]) => {
      const text = this.#read(path);
      return text.startsWith("!") || text !== this.#files[label] ? [`${label}: ${text}`] : [];
    });
    return fault;
  }

  /** The sockets on which the witness listens in its network namespace, such as `tcp/8000`. */
  get sockets(): string[] {
    if (this.has("deaf") || this.host.nowMs() < this.#listensAtMs) return [];
    return ["tcp", "udp"].flatMap((kind) =>
      this.#values(kind).map(([, port]) => `${kind}/${port}`)
    );
  }

  /** Returns the endpoints that the rendered file listed for a peer or a site, when the witness last read the file. */
  listed(name: string): readonly string[] | undefined {
    return this.#listed.get(name);
  }

  /** The names in the rendered file. */
  get listedNames(): string[] {
    return [...this.#listed.keys()];
  }

  /** `login` is `NAME:PASSWORD`, if the client has an account. */
  answer(login?: string): string {
    const { role, version, launch: { env } } = this;
    if (this.has("unhealthy")) return `${unprovenAnswer} ${role}`;
    const isAccepted = login === undefined ||
      this.#values("account").some(([account, name]) =>
        name in env && login === `${account}:${env[name]}`
      );
    return isAccepted ? `${role} ${version}` : `! rejected by ${role}`;
  }

  reload(): void {
    const lines = this.#values("list").flatMap(([, path]) =>
      (this.launch.read(path) ?? "").split("\n")
    );
    const rows = lines.filter((line) => line.endsWith(" .")).map((line) =>
      line.split(" ").slice(0, -1)
    );
    this.#listed = new Map(rows.map(([name, ...endpoints]) => [name, endpoints]));
  }

  writeTokens(isReplaced: boolean): void {
    const { disk } = this.host;
    for (const [, inside] of this.#values("write")) {
      const path = this.launch.hostPath(inside);
      if (path === undefined || !disk.find(path) || !isReplaced && disk.find(`${path}/token`)) {
        continue;
      }
      writeText(disk, `${path}/token`, this.host.newToken());
    }
  }

  /** Requests each peer. A witness that reloads its list needs every endpoint, and any other witness needs one. */
  lostRequests(): LostRequest[] {
    return Object.entries(this.#peers()).flatMap(([to, answers]) => {
      const failures = answers.filter((answer) => answer.startsWith("!"));
      const needsAll = this.has("reloads") && this.#listed.has(to);
      const isLost = failures.length === answers.length || needsAll && failures.length > 0;
      return isLost ? [{ from: this.role, to, why: failures[0] ?? "! no endpoint" }] : [];
    });
  }

  record(): WitnessRecord {
    const { role, version, pid, unit, launch: { cwd, uid, env } } = this;
    const tokenIn = (inside: string): string => {
      const path = this.launch.hostPath(inside);
      if (path === undefined || !this.host.disk.find(path)) return `! ${inside} is missing`;
      return readText(this.host.disk, `${path}/token`) ?? "";
    };
    const directories = [...this.#values("write"), ...this.#values("read")];
    return {
      ...{ role, version, host: this.host.name, pid, unit, cwd, uid, files: this.#files },
      hasAccounts: this.#values("account").length > 0,
      variables: Object.fromEntries(
        Object.entries(env).filter(([name]) => /^LAW_(?!.*_FILE$)/.test(name)),
      ),
      data: Object.fromEntries(directories.map(([label, path]) => [label, tokenIn(path)])),
      peers: this.has("job") ? {} : this.#peers(),
    };
  }

  #read(path: string): string {
    const { cwd, read } = this.launch;
    return read(path.startsWith("/") ? path : `${cwd}/${path}`) ?? `! cannot read ${path}`;
  }

  #peers(): Record<string, string[]> {
    const peers: (readonly [string, readonly string[]])[] = [
      ...this.#values("peer").map(([role, list]) =>
        [role, list.split(",").filter(Boolean)] as const
      ),
      ...this.#values("url").map(([role, name]) =>
        [role, this.launch.env[name]?.match(/(?<=@)[^/@]+/g) ?? []] as const
      ),
      ...[...this.#listed].filter(([name]) => /^n\d+$/.test(name)),
    ];
    return Object.fromEntries([
      ...peers.map((
        [role, endpoints],
      ) => [role, endpoints.map((each) => this.host.request(this, each))]),
      ...this.#values("login").map(([label, name]) => {
        const [, login, endpoint = ""] = /\/\/(.*)@([^/]*)/.exec(this.launch.env[name]) ?? [];
        return [label, [this.host.request(this, endpoint, login)]];
      }),
    ]);
  }

  /** Returns the label and the value of each argument `KIND:LABEL=VALUE`. */
  #values(kind: string): [string, string][] {
    return this.#words.filter((word) => word.startsWith(`${kind}:`))
      .map((word) => word.slice(kind.length + 1).split(/=(.*)/s).slice(0, 2) as [string, string]);
  }
}

export function isWitness(word: string): boolean {
  return word === "witness" || word.endsWith("/witness");
}
