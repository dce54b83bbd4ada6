/** The operations of the soak test, as the commands that a user would type. */
import type { SeededRandom } from "../../core/sim/mod.ts";

export const hosts = ["h1", "h2", "h3"] as const;
export const sites = ["prod", "staging", "api"] as const;
export type Site = (typeof sites)[number];

export interface Operation {
  readonly title: string;
  /** Commands that run before any fault starts. */
  readonly before?: readonly string[];
  /** The command that a fault, Ctrl-C or another operation can hit. */
  readonly command: string;
  /** Whether the command must fail, as a bad release must. */
  readonly fails?: boolean;
  /** The command with which a user completes the operation after an interruption. Absent if the outcome may stay open. */
  readonly retry?: string;
  /** Commands that complete the operation, after any fault has ended. */
  readonly after?: readonly string[];
  /** The check of a completed operation. */
  readonly check?: string;
  /** Arguments of `soak begin`, which exempt the operation from invariants. */
  readonly effects: readonly string[];
}

export function serviceOf(site: Site): string {
  return site === "api" ? "team/api" : `${site}/shop`;
}

interface Version {
  readonly release: string;
  readonly build: string;
  readonly token: string;
  /** Whether the client's network may reach the login of the path `/admin`. */
  readonly admitsClient?: boolean;
}

/** Draws operations, and tracks the last good version and the backups of each site. */
export class Operations {
  readonly #versions = new Map<Site, Version>(
    sites.map((site) => [site, { release: "r0", build: "b0", token: "token-0" }]),
  );
  readonly #backedUp = new Set<Site>();
  #count = 0;

  constructor(private readonly random: SeededRandom, private readonly hasSiteSettings: boolean) {}

  /** Returns a random operation on one service. */
  next(site: Site): Operation {
    const common = [this.release, this.#badRelease, this.#rollback, this.#scale, this.#secret];
    const ofShop = site === "api" ? [] : [this.#move, this.#backup, this.#restore];
    if (site !== "api" && this.hasSiteSettings) ofShop.push(this.#restrict);
    return this.random.pick([this.release, ...common, this.#redeploy, ...ofShop]).call(
      this,
      site,
    );
  }

  /** Returns a random operation during which the service must keep serving. */
  nextWithoutDowntime(site: Site): Operation {
    const kinds = [this.release, this.#badRelease, this.#rollback, this.#scale, this.#secret];
    return this.random.pick([this.release, ...kinds]).call(this, site);
  }

  deployCommand(site: Site, changes: Partial<Version> = {}): string {
    const { release, build, token, admitsClient } = { ...this.#versions.get(site)!, ...changes };
    const inputs = site === "api" ? "" : ` -i BUILD=${build} -i WEB_TOKEN=${token}`;
    const allowed = admitsClient === undefined
      ? ""
      : ` -i ALLOW=${admitsClient ? "0.0.0.0/0" : "203.0.113.0/24"}`;
    return `khutulun service deploy ${serviceOf(site)} /mnt/lab/soak/${site} ` +
      `-i RELEASE=${release}${inputs}${allowed} --min-uptime 1s`;
  }

  release(site: Site): Operation & { readonly release: string } {
    const release = `r${++this.#count}`;
    const build = this.random.chance(0.5) ? { build: `b${this.#count}` } : {};
    const command = this.#change(site, { release, ...build });
    const check = `soak serves ${site} ${release}`;
    return { ...repeatable(`release ${site}`, site, command), check, release };
  }

  drain(): Operation {
    const host = this.random.pick(hosts);
    const command = `khutulun host drain ${host} --leave-data`;
    const after = [`khutulun host uncordon ${host}`];
    return {
      title: `drain ${host}`,
      command,
      retry: command,
      after,
      effects: [`disturbs=${host}`],
    };
  }

  #change(site: Site, changes: Partial<Version>): string {
    this.#versions.set(site, { ...this.#versions.get(site)!, ...changes });
    return this.deployCommand(site);
  }

  #badRelease(site: Site): Operation {
    const kind = site === "api"
      ? "crash"
      : this.random.pick(["crash", "bad-migration", "bad-build"]);
    const release = `r${++this.#count}-${kind}`;
    return {
      title: `bad release of ${site} (${kind})`,
      command: this.deployCommand(site, {
        release,
        ...(kind === "bad-build" && { build: "broken" }),
      }),
      fails: true,
      check: `soak unchanged ${site}`,
      effects: [`changes=${site}`],
    };
  }

  #rollback(site: Site): Operation {
    return {
      title: `release and roll back ${site}`,
      before: [this.deployCommand(site, { release: `r${++this.#count}` })],
      command: `khutulun service rollback ${serviceOf(site)}`,
      check: `soak unchanged ${site}`,
      effects: [`changes=${site}`],
    };
  }

  #scale(site: Site): Operation {
    const command = `khutulun service scale ${serviceOf(site)} web=${this.random.pick([1, 3])}`;
    return { ...repeatable(`scale ${site}`, site, command), check: `soak unchanged ${site}` };
  }

  #secret(site: Site): Operation {
    const token = `token-${++this.#count}`;
    const command = site === "api"
      ? `khutulun secret set token --namespace team --restart <<< ${token}`
      : this.#change(site, { token });
    const check = `soak serves ${site} ${token}`;
    return { ...repeatable(`change a secret of ${site}`, site, command), check };
  }

  #restrict(site: Site): Operation {
    const admitsClient = !this.#versions.get(site)!.admitsClient;
    const command = this.#change(site, { admitsClient });
    const check = `soak refuses ${site} ${admitsClient ? 401 : 403}`;
    return { ...repeatable(`change the restriction of ${site}`, site, command), check };
  }

  #redeploy(site: Site): Operation {
    const command = `khutulun service delete ${serviceOf(site)}`;
    return {
      title: `delete and redeploy ${site}`,
      command,
      retry: `sh -c '${command} || ! khutulun service show ${serviceOf(site)}'`,
      after: [this.deployCommand(site)],
      check: `soak serves ${site} ${this.#versions.get(site)!.release}`,
      effects: withDowntime(site),
    };
  }

  #move(site: Site): Operation {
    const command = `khutulun service move ${serviceOf(site)} db-0`;
    const retry = `soak await-move ${site}`;
    return { title: `move the database of ${site}`, command, retry, effects: withDowntime(site) };
  }

  #backup(site: Site): Operation {
    this.#backedUp.add(site);
    const command = `khutulun data backup ${serviceOf(site)}`;
    const effects = [...withDowntime(site), `backup=${site}`];
    return { title: `back up ${site}`, command, retry: command, effects };
  }

  #restore(site: Site): Operation {
    const backup = this.#backedUp.has(site) ? undefined : this.#backup(site);
    return {
      title: `restore ${site}`,
      before: backup && [backup.command],
      command: `khutulun data restore ${serviceOf(site)} rows-0 --backup latest --confirm`,
      effects: [...backup?.effects ?? withDowntime(site), `restore=${site}`],
    };
  }
}

function repeatable(title: string, site: Site, command: string): Operation {
  return { title, command, retry: command, effects: [`changes=${site}`] };
}

function withDowntime(site: Site): string[] {
  return [`changes=${site}`, `downtime=${site}`];
}
