/** Plays one step, and checks its plans against its effects in both directions. */
import type { ServiceOptions } from "../../../core/api/mod.ts";
import { withChanges } from "../cases/changes.ts";
import { hosts } from "../cases/queries.ts";
import { isRefusal } from "../checks/service.ts";
import { failureOf, Violation } from "../checks/session.ts";
import type { Cluster } from "./cluster.ts";
import { hasMissingServer, runChange } from "./command.ts";
import { type Entry, falseAlarms, isHarm, unannounced } from "./impact.ts";
import { connectionsIn, type Loss, lossesOf } from "./losses.ts";
import {
  type Action,
  frontName,
  isFront,
  type Pause,
  secondFrontName,
  serversOf,
  type Step,
} from "./model.ts";
import { parseInstance, replicasIn, type Snapshot } from "./snapshot.ts";

/** The minimum uptime would only add a wait to each command. */
const quickly = ["--min-uptime", "0s"];

/** Returns the kinds of the harms that the step has caused, or `undefined` if the step did not apply or was refused. */
export async function playStep(cluster: Cluster, step: Step): Promise<string[] | undefined> {
  const { service, action, pause } = step;
  const edit = action.verb === "deploy" ? ` (${action.edit})` : "";
  cluster.session.note(`Step: ${action.verb} ${service}${edit}${pause ? `, paused` : ""}`);
  const player = new StepPlayer(cluster, service);
  if (!player.applies(step)) return undefined;
  if (isFront(service) && pause) cluster.markForRemoval(service);
  const resume = pause && await player.suspend(pause);
  const hasRun = await player.act(action);
  const replacesFront = isFront(service) && hasRun && action.verb !== "none";
  if (replacesFront) cluster.markForRemoval(service);
  if (!(hasRun && action.verb === "delete")) await resume?.();
  await player.check();
  await player.reconnectClients();
  if (replacesFront) {
    const restorer = new StepPlayer(cluster, service);
    await restorer.change(cluster.frontCommand(service));
    await restorer.check();
  }
  return hasRun ? player.harms.map(({ kind }) => kind) : undefined;
}

class StepPlayer {
  readonly #before: Snapshot;
  /** The entries of the step's plans, except the plan of its pause. */
  readonly #entries: Entry[] = [];
  /** A step may make the losses of its pause permanent, and need not announce them again. */
  #suspended: readonly Entry[] = [];
  #hasChanged = false;
  /** A deploy from files and a rollback restore the count of a scaled node, and may remove the node. */
  #hasResumed = false;
  #hasRolledBack = false;

  constructor(readonly cluster: Cluster, readonly service: string) {
    this.#before = cluster.seen;
  }

  get harms(): Entry[] {
    return this.#entries.filter(isHarm);
  }

  /** A client that has lost its server cannot start again, so only a deploy or a deletion applies to it. */
  applies({ action: { verb }, pause }: Step): boolean {
    const { service, cluster: { seen, generated } } = this;
    if (isFront(service)) return service === frontName || generated.hasSecondFront === true;
    const isDeployed = replicasIn(seen, service).length > 0;
    const restarted = verb === "drain" ? seen.replicas : replicasIn(seen, service);
    const isCutOff = restarted.some((each) => this.cluster.cutOff.has(each.service));
    if (pause || ["drain", "scale"].includes(verb)) return isDeployed && !isCutOff;
    return isDeployed || verb === "deploy";
  }

  /** Runs a change, and returns whether it has run. */
  async change(args: readonly string[]): Promise<boolean> {
    const entries = await runChange(this.cluster, args);
    this.#entries.push(...entries ?? []);
    this.#hasChanged ||= entries !== undefined;
    return entries !== undefined;
  }

  /** Stops or scales down programs, checks that change, and returns the function that undoes it. */
  async suspend(pause: Pause): Promise<(() => Promise<unknown>) | undefined> {
    const { cluster, service } = this;
    const args = pause.verb === "stop" ? ["service", "stop", service] : this.#scale(pause);
    const entries = args && await runChange(cluster, args);
    if (entries === undefined) return undefined;
    if (pause.verb === "stop" && entries.some(isHarm)) {
      throw new Violation("surprises", "stop", "The plan of a stop has a harm");
    }
    const announced = entries.filter((each) =>
      isHarm(each) || pause.verb === "stop" && ["server", "front", "address"].includes(each.kind)
    );
    await this.#compare(announced, entries, [], pause.verb === "stop");
    this.#suspended = entries.filter(isHarm);
    if (pause.verb === "stop") return () => this.change(["service", "start", service]);
    const replicas = replicasIn(this.#before, service).filter(({ role }) => role === pause.role);
    return async () => {
      if (this.#hasResumed) return;
      await this.change(["service", "scale", service, `${replicas[0].node}=${replicas.length}`]);
    };
  }

  /** Returns whether the action has run. */
  async act(action: Action): Promise<boolean> {
    const { cluster, service } = this;
    switch (action.verb) {
      case "deploy":
        cluster.projects[service] = withChanges(cluster.projects[service], action.changes);
        if (Object.keys(cluster.projects[service].programs).length === 0) return false;
        return this.#hasResumed = await this.change(
          [...await cluster.deployCommand(service), ...quickly],
        );
      case "replace":
        // A service that is its own client would wait for itself.
        if (serversOf(cluster.projects[action.from]).includes(service)) return false;
        return await this.change([
          ...await cluster.deployCommand(service, action.from),
          ...quickly,
        ]);
      case "update": {
        if (!replicasIn(this.#before, service).some(({ hasAccounts }) => hasAccounts)) return false;
        const input = `accounts=${JSON.stringify(action.accounts)}`;
        return await this.change(["service", "update", service, "-i", input, ...quickly]);
      }
      case "scale": {
        const args = this.#scale(action);
        return args !== undefined && await this.change(args);
      }
      case "rollback":
        this.#hasRolledBack = await this.change(["service", "rollback", service]);
        return this.#hasResumed = this.#hasRolledBack;
      case "delete":
        return await this.change(["service", "delete", service]);
      case "forget-address":
        return await this.change([...cluster.frontCommand(service, false), ...quickly]);
      case "drain":
        return await this.#drain();
      case "secret":
        return await this.#rotate(action.name);
      case "none":
        return true;
    }
  }

  /** Compares the plans with everything that has changed since the start of the step. */
  async check(): Promise<void> {
    const { cluster, service } = this;
    const connections = this.#hasChanged ? connectionsIn(this.#before, service) : [];
    // A running client may keep working without its access, until it is deployed again.
    const refused: Loss[] = [];
    const cutOff = new Set<string>();
    for (const [client, own] of Map.groupBy(connections, ({ client }) => client)) {
      if (!await this.#isCutOff(client)) continue;
      cutOff.add(client);
      const text = `${client} cannot be deployed again`;
      const isOptional = own.some(({ isWorking }) => !isWorking);
      refused.push(...own.map((each) => ({ ...each, text, isOptional: true })));
      refused.push({ kind: "connection", client, text, isOptional, isAny: true });
    }
    const losesFront = this.harms.some(({ kind }) => kind === "front");
    const unserved = this.harms.filter(({ kind }) => losesFront && kind === "public");
    const dormant = await this.#dormantNodes();
    const deferred = this.harms.filter(({ kind, instances }) =>
      kind === "data" && dormant.size > 0 &&
      instances?.every((id) => dormant.has(parseInstance(id).node))
    );
    const observable = this.harms.filter((each) => ![...unserved, ...deferred].includes(each));
    await this.#compare(observable, [...this.#entries, ...this.#suspended], refused);
    if (unserved.length > 0) await this.#compareThroughNewFront(unserved);
    if (dormant.size > 0) await this.#compareAfterScaleUp(dormant, deferred);
    for (const client of cluster.cutOff.difference(cutOff)) {
      const isDeployed = replicasIn(cluster.seen, client).length > 0;
      if (isDeployed && await this.#isCutOff(client)) cutOff.add(client);
    }
    // A client whose account has returned can lose it again, even while it still has an old password.
    const restored = cluster.cutOff.difference(cutOff);
    cluster.announced = [
      ...cluster.announced.filter(({ client = "" }) => !restored.has(client)),
      ...this.harms,
    ];
    cluster.cutOff = cutOff;
  }

  /** A client whose account has moved to another node cannot start until it is deployed again, as its status advises. */
  async reconnectClients(): Promise<void> {
    const { cluster } = this;
    const clients = this.harms.flatMap(({ kind, account, client }) =>
      kind === "server" && account !== undefined && client !== undefined ? [client] : []
    );
    for (const client of new Set(clients).difference(cluster.cutOff)) {
      const player = new StepPlayer(cluster, client);
      await player.change(["service", "deploy", client, ...quickly]);
      await player.check();
    }
  }

  /** After the last front has gone, only another front can show that a site has become public. */
  async #compareThroughNewFront(promised: readonly Entry[]): Promise<void> {
    const { cluster } = this;
    cluster.markForRemoval(secondFrontName);
    await cluster.session.succeed(cluster.frontCommand(secondFrontName));
    await this.#compare(promised, [...this.#entries, ...this.#suspended], []);
    await cluster.session.succeed(["service", "delete", secondFrontName, "--confirm"]);
    await this.#compare([], [...this.#entries, ...this.#suspended], []);
  }

  /** Returns the nodes that a rollback has scaled to zero, each with its previous count. */
  async #dormantNodes(): Promise<Map<string, number>> {
    const { cluster: { session }, service } = this;
    if (!this.#hasRolledBack) return new Map();
    const { stdout } = await session.succeed(["service", "inputs", service, "--output", "json"]);
    const { scalable }: ServiceOptions = JSON.parse(stdout);
    const previous = Map.groupBy(replicasIn(this.#before, service), ({ node }) => node);
    return new Map(
      scalable.filter(({ count, node }) => count === 0 && previous.has(node))
        .map(({ node }) => [node, previous.get(node)!.length]),
    );
  }

  /** Only a scale-up can show where the replicas of such nodes find their data. */
  async #compareAfterScaleUp(
    counts: ReadonlyMap<string, number>,
    promised: readonly Entry[],
  ): Promise<void> {
    const scale = (countOf: (count: number) => number): Promise<unknown> =>
      runChange(this.cluster, [
        ...["service", "scale", this.service],
        ...[...counts].map(([node, count]) => `${node}=${countOf(count)}`),
      ]);
    await scale((count) => count);
    await this.#compare(promised, [...this.#entries, ...this.#suspended], []);
    await scale(() => 0);
    await this.#compare([], [...this.#entries, ...this.#suspended], []);
  }

  async #isCutOff(client: string): Promise<boolean> {
    const args = ["service", "deploy", client, "--dry-run", "--confirm", "--output", "name"];
    return hasMissingServer(await this.cluster.session.run(args));
  }

  /** Waits until each of the `promised` entries has happened, and `entries` announce each loss. */
  async #compare(
    promised: readonly Entry[],
    entries: readonly Entry[],
    known: readonly Loss[],
    isStop = false,
  ): Promise<void> {
    const { cluster, service } = this;
    const earlier = cluster.history.flatMap((each) => replicasIn(each, service));
    // A release without `impact` has no warnings.
    const hasWarnings = !cluster.session.world.isReleased;
    await cluster.settle((after) => {
      const comparison = {
        service,
        before: this.#before,
        after,
        earlier,
        history: cluster.history,
        keepsData: !cluster.templated.has(service),
      };
      const losses = [...lossesOf(comparison), ...known]
        .filter(({ kind }) => hasWarnings || !isStop && kind !== "site")
        // A client that is cut off has nothing left that a plan must announce.
        .map((loss) =>
          loss.kind === "connection" && cluster.cutOff.has(loss.client)
            ? { ...loss, isOptional: true }
            : loss
        );
      const announcing = entries.filter((each) => isStop || isHarm(each) || each.kind === "site");
      return [
        ...unannounced(losses, announcing),
        ...falseAlarms(losses, promised, cluster.announced).map(({ kind, message }) => ({
          kind: `false alarm: ${kind}`,
          detail: `Did not happen: ${message}`,
        })),
      ];
    });
  }

  #scale({ role, replicas }: { role: string; replicas: number }): string[] | undefined {
    const replica = replicasIn(this.#before, this.service).find((each) => each.role === role);
    return replica && ["service", "scale", this.service, `${replica.node}=${replicas}`];
  }

  /** The hosts of the fronts are not drained, because no request could show the effect on the sites. */
  async #drain(): Promise<boolean> {
    const { session, seen } = this.cluster;
    const host = replicasIn(seen, this.service).map((each) => each.host)
      .find((each) => each !== hosts[0]);
    if (host === undefined) return false;
    const args = ["host", "drain", host, "--with-data"];
    const outcome = await session.run(args);
    await session.succeed(["host", "uncordon", host]);
    if (outcome.code !== 0 && !isRefusal(outcome)) throw failureOf(args, outcome, "surprises");
    return outcome.code === 0;
  }

  /** Changes a password as the manual says: the server restarts, and a deploy gives each client the new password. */
  async #rotate(name: string): Promise<boolean> {
    const { cluster } = this;
    const { session } = cluster;
    const clients = new Set(
      cluster.seen.replicas.filter(({ peers }) => Object.keys(peers).length > 0)
        .map(({ service }) => service),
    );
    if ([...clients].some((each) => cluster.cutOff.has(each))) return false;
    await session.writeFolder("rotated", { [name]: `rotated-${cluster.history.length}` });
    cluster.markSecretChanged(name);
    const args = ["secret", "set", name, "--file", `rotated/${name}`, "--restart"];
    await session.succeed(args, "surprises");
    for (const client of clients) {
      await session.succeed(["service", "deploy", client, ...quickly], "surprises");
    }
    return true;
  }
}
