/** Runs HAProxy on loopback with the template and the scripts of `library/front`. */
import { parse } from "yaml";
import type { JsonObject } from "../../../core/base/mod.ts";
import { render } from "../../../core/platform/jinja/render.ts";

const library = new URL("../../../library/front", import.meta.url).pathname;

export interface FrontSite {
  readonly name: string;
  readonly path?: string;
  readonly backend?: string;
  /** The ports of the replicas. */
  readonly to: readonly number[];
  readonly settings?: JsonObject;
}

export function freePort(): number {
  using listener = Deno.listen({ hostname: "127.0.0.1", port: 0 });
  return listener.addr.port;
}

export async function run(...[program, ...args]: string[]): Promise<string> {
  const { stdout, stderr, success } = await new Deno.Command(program, { args }).output();
  if (!success) throw new Error(`${program} failed: ${new TextDecoder().decode(stderr)}`);
  return new TextDecoder().decode(stdout);
}

/** Returns a key and a self-signed certificate, whose subject is the first name. */
export function selfSigned(
  names: readonly string[],
  key = "ec -pkeyopt ec_paramgen_curve:P-256",
): Promise<string> {
  const options = `-newkey ${key} -subj /CN=${names[0]} -addext subjectAltName=${
    names.map((it) => `DNS:${it}`)
  }`;
  return run(...`openssl req -x509 -nodes -days 90 -keyout - ${options}`.split(" "));
}

export function renderFront(
  sites: readonly FrontSite[],
  { folder = "/front", inputs = {}, ports = {} }: {
    folder?: string;
    inputs?: JsonObject;
    ports?: JsonObject;
  } = {},
): string {
  const declared: Record<string, JsonObject> =
    parse(Deno.readTextFileSync(`${library}/service.yaml`)).service_template.inputs;
  const defaults = Object.entries(declared).map(([name, each]) => [name, each.default ?? null]);
  const certificates = sites.map((
    { name, settings },
  ) => [name, `${folder}/${settings?.certificate ?? "tls"}.pem`]);
  const rendered = render(Deno.readTextFileSync(`${library}/haproxy.cfg.j2`), {
    inputs: { ...Object.fromEntries(defaults), ipv6: false, ...inputs },
    self: { address: "127.0.0.1", ports: { http: 80, https: 443, challenges: 8402, ...ports } },
    trusted: {
      tls: {
        certificate: `${folder}/tls.pem`,
        logins: folder,
        sites: Object.fromEntries(certificates),
      },
    },
    sites: sites.map((site) => ({
      ...{
        path: "/",
        namespace: "team",
        service: "shop",
        backend: `to-${site.to.join("-")}`,
        ...site,
      },
      to: site.to.map((port, index) => ({
        ...{
          instance: `web-${index}`,
          service: "shop",
          index,
          host: "alpha",
          address: "127.0.0.1",
        },
        ...{ port, ports: { http: port }, phase: "ready", attributes: {} },
      })),
    })),
  });
  if ("fault" in rendered) throw new Error(JSON.stringify(rendered));
  return rendered.text;
}

export class LocalFront implements AsyncDisposable {
  readonly folder = Deno.makeTempDirSync();
  readonly ports = {
    http: freePort(),
    https: freePort(),
    metrics: freePort(),
    challenges: freePort(),
  };
  #process: Deno.ChildProcess | undefined;

  /** A login NAME is the file `team.NAME`, and a certificate is `NAME.pem`. */
  static async start(
    sites: readonly FrontSite[],
    inputs: JsonObject = {},
    files: Record<string, string> = {},
  ): Promise<LocalFront> {
    const front = new LocalFront();
    return await front.load(() => renderFront(sites, { ...front, inputs }), files);
  }

  /** Starts HAProxy. The access log goes to a file instead of the journal. */
  async load(config: () => string, files: Record<string, string> = {}): Promise<this> {
    try {
      this.#write(config(), { "tls.pem": await selfSigned(["issued"]), ...files });
      this.#process = this.#bash(
        'exec bash "$PREPARE_SCRIPT" haproxy -W -f haproxy.cfg > log 2> errors',
      ).spawn();
      await this.#untilListening(this.#process);
      return this;
    } catch (error) {
      await this[Symbol.asyncDispose]();
      throw error;
    }
  }

  /** Runs the unit's reload command for a new configuration. The command signals `masterPid`. */
  async reload(
    config: string,
    files: Record<string, string> = {},
    masterPid: number = this.#process!.pid,
  ): Promise<boolean> {
    this.#write(config, files);
    const script = `MAINPID=${masterPid} exec bash "$RELOAD_SCRIPT"`;
    return (await this.#bash(script).output()).success;
  }

  read(name: "log" | "errors" | "site-errors"): string {
    return Deno.readTextFileSync(`${this.folder}/${name}`);
  }

  /** Returns curl's output, followed by the status. */
  async curl(url: string, ...options: string[]): Promise<string> {
    const port = url.startsWith("http:") ? this.ports.http : this.ports.https;
    const common =
      `-sSkg -m 60 --noproxy * --path-as-is --proto-default https --connect-to ::127.0.0.1:${port}`;
    return (await run("curl", ...common.split(" "), "-w", " %{http_code}", ...options, url)).trim();
  }

  async status(url: string, ...options: string[]): Promise<number> {
    return Number(await this.curl(url, "-o", "/dev/null", ...options));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#process?.[Symbol.asyncDispose]();
    await Deno.remove(this.folder, { recursive: true });
  }

  #write(config: string, files: Record<string, string>): void {
    const rendered = config.replaceAll("/run/khutulun-front", this.folder)
      .replaceAll("bind 0.0.0.0", "bind 127.0.0.1")
      .replace("/run/systemd/journal/dev-log", "stdout")
      .replace(/^global$/m, "$&\n  maxconn 400");
    for (const [name, text] of Object.entries({ rendered, ...files })) {
      Deno.writeTextFileSync(`${this.folder}/${name}`, text);
    }
  }

  #bash(script: string): Deno.Command {
    return new Deno.Command("bash", {
      args: ["-c", `PATH=$PATH:/usr/sbin ${script}`],
      cwd: this.folder,
      env: {
        CONFIG: "rendered",
        RUNTIME_DIRECTORY: this.folder,
        ROUTES: "routes",
        CERTIFICATES: "certificates",
        SITE_ERRORS_FILE: "site-errors",
        HTTP_PORT: String(this.ports.http),
        PREPARE_SCRIPT: `${library}/prepare_proxy.sh`,
        RELOAD_SCRIPT: `${library}/reload_proxy.sh`,
      },
    });
  }

  async #untilListening(process: Deno.ChildProcess): Promise<void> {
    let hasExited = false;
    void process.status.then(() => hasExited = true);
    for (let attempt = 0; attempt < 6_000 && !hasExited; attempt++) {
      const connection = await Deno.connect({ hostname: "127.0.0.1", port: this.ports.https })
        .catch(() => undefined);
      if (connection) return connection.close();
      await new Promise((resolve) => setTimeout(resolve, 20));
    }
    throw new Error(`HAProxy did not start: ${this.read("errors")}`);
  }
}
