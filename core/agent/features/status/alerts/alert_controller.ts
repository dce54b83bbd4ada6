/**
 * Alerts. `AlertController` polls the overview's causes, `AlertDispatcher` turns changes into notifications in a
 * per-receiver outbox, and `send` delivers them by command, mail or webhook.
 */
import { defaultNamespace, type Problem, toProblem } from "../../../../base/mod.ts";
import { changeDocument, type ReceiverSpec, type SecretRef } from "../../../../store/mod.ts";
import type { Kernel } from "../../../engine/mod.ts";
import { type Controller, onStart } from "../../../runtime/controllers/controller.ts";
import { leaderOrder, liveHosts } from "../../../runtime/controllers/leader_order.ts";
import { WorkQueue } from "../../../runtime/controllers/work_queue.ts";
import { notifyMaintenanceChange } from "../../../runtime/members/peer_requests.ts";
import type { UpkeepAnswer } from "../../../runtime/members/maintenance_requests.ts";
import { nodePaths } from "../../../services/overview/cause_text.ts";
import { isolationCauseIds } from "../../../services/overview/isolated_hosts.ts";
import type { CauseView } from "../../../services/overview/views.ts";
import {
  AlertDispatcher,
  type DeliveryContent,
  forNamespace,
  noAlerts,
} from "./alert_dispatcher.ts";
import type { AlertCause } from "./diff_causes.ts";
import { storageOutageAlert } from "./storage_outage.ts";
import type { Notification } from "./message.ts";
import { isQuiet } from "./outbox.ts";
import { type ReceiverWithSecrets, send } from "./send.ts";

/** The leader sends alerts, and the next two live hosts are its standbys. */
const sendersMax = 3;

const checkIntervalMs = 10_000;
/** After a slow check, pause 100 times as long, so that checks use at most 1 % of the time. */
const pauseFactor = 100;
const pauseMaxMs = 60_000;
/** Rate limit for checks that are triggered by membership changes. */
const pauseMinMs = 1_000;

/**
 * Interval for reloading receivers and for checks on a standby host. Without receivers, it is counted in heartbeats.
 */
const reloadIntervalMs = 60_000;
const reloadIntervalBeats = 30;

/** Startup grace period: a new agent may consider a host down because it has not heard from that host yet. */
const startupGraceMs = 20_000;

/** Limits for the log excerpt in an alert. */
const logLinesMax = 5;
const lineCharactersMax = 400;

/**
 * Sends alerts. Their state is in shared storage, except for the alert about a storage outage, which one host tracks in
 * memory.
 */
export class AlertController {
  readonly #queue: WorkQueue;
  /** The monotonic time before which no check starts. */
  #pausedUntilMs = 0;
  readonly #shared: AlertDispatcher;
  readonly #local: AlertDispatcher;
  #localAlerts = noAlerts;
  /** Cached with their secrets, which cannot be opened while shared storage is unreachable. */
  #receivers: readonly ReceiverWithSecrets[] = [];
  #nextReloadMs = 0;

  constructor(
    private readonly context: Kernel,
    private readonly readCauses: (namespaces?: readonly string[]) => Promise<readonly CauseView[]>,
    private readonly openSecret: (ref: SecretRef) => Promise<Uint8Array>,
  ) {
    this.#queue = new WorkQueue(context.clock);
    const { clock, host, store } = context;
    const common = {
      clock,
      host,
      send: (receiver: ReceiverSpec, content: DeliveryContent) => this.#deliver(receiver, content),
    };
    this.#shared = new AlertDispatcher({
      ...common,
      change: async (decide) =>
        void await changeDocument(
          store.maintenance.alerts(),
          (before) => decide(before ?? noAlerts),
        ),
    });
    this.#local = new AlertDispatcher({
      ...common,
      change: (decide) => {
        this.#localAlerts = decide(this.#localAlerts) ?? this.#localAlerts;
        return Promise.resolve();
      },
    });
  }

  controller(): Controller {
    const { clock, membership } = this.context;
    const hasReceivers = () => this.#receivers.length > 0;
    const graceEndMs = clock.monotonicMs() + startupGraceMs;
    return {
      name: "alerts",
      action: "send alerts",
      queue: this.#queue,
      triggers: [
        onStart,
        () => membership.onChange(() => hasReceivers() && this.#requestCheck()),
      ],
      get retryDelay() {
        return hasReceivers() ? { ms: checkIntervalMs } : { beats: reloadIntervalBeats };
      },
      runsWhileIsolated: true,
      reconcile: async () => {
        const startMs = clock.monotonicMs();
        if (this.#receivers.length === 0) this.#nextReloadMs = 0;
        else this.#pausedUntilMs = startMs + pauseMinMs;
        await this.#check(startMs >= graceEndMs);
        if (this.#receivers.length === 0) return { beats: reloadIntervalBeats };
        this.#pausedUntilMs = clock.monotonicMs() + pauseMinMs;
        const pauseMs = Math.min(pauseFactor * (clock.monotonicMs() - startMs), pauseMaxMs);
        return { ms: Math.max(checkIntervalMs, pauseMs) };
      },
    };
  }

  #requestCheck(): void {
    const ms = this.#pausedUntilMs - this.context.clock.monotonicMs();
    if (ms > 0) this.#queue.addAfter(undefined, { ms });
    else this.#queue.add();
  }

  /** Reloads the receivers and checks for alerts as soon as the rate limit allows. */
  reload(): void {
    this.#nextReloadMs = 0;
    this.#requestCheck();
  }

  /** Makes this host, the leader and its standbys reload the receivers. */
  onReceiversChanged(): void {
    this.reload();
    notifyMaintenanceChange(this.context, this.#senders());
  }

  /** Reports to a peer whether this host has also lost shared storage, and whether its deliveries fail. */
  outageStatus(): UpkeepAnswer {
    const outboxes = Object.values(this.#localAlerts.outboxes);
    const cannotSend = outboxes.every(({ attempts }) => attempts?.why !== undefined);
    return { hasLostState: this.#storageProblem() !== undefined, cannotSend };
  }

  /** Sends a message immediately. Returns the reason if the delivery fails. */
  async send(
    receiver: ReceiverWithSecrets,
    content: Omit<Notification, "cluster" | "host">,
  ): Promise<string | undefined> {
    const { cluster, host, ports, processes } = this.context;
    const notification = { ...content, cluster: cluster.name, host };
    try {
      const opened = await this.#withSecrets(receiver);
      return await send({ processes, http: ports.http }, opened, notification);
    } catch (error) {
      return toProblem(error, "send the message").what;
    }
  }

  async #check(isPastGrace: boolean): Promise<void> {
    const { clock, host } = this.context;
    const outage = this.#storageProblem();
    await this.#checkStorageOutage(outage);
    if (outage) return;
    const isReloadDue = clock.monotonicMs() >= this.#nextReloadMs;
    if (isReloadDue) {
      await this.#readReceivers();
      this.#nextReloadMs = clock.monotonicMs() + reloadIntervalMs;
    }
    if (this.#receivers.length === 0 || !isPastGrace) return;
    const senders = this.#senders();
    const rank = senders.indexOf(host);
    if (rank < 0 || rank > 0 && !isReloadDue) return;
    await this.#shared.record(await this.#causes(), this.#receivers, rank > 0);
    const unmuted = this.#receivers.filter((each) => !isQuiet(each, clock.nowMs()));
    await this.#shared.deliver(unmuted, senders.length > 1);
  }

  /** Reports a storage outage. This alert ignores quiet hours, because failover does not work during the outage. */
  async #checkStorageOutage(outage: Problem | undefined): Promise<void> {
    if (this.#receivers.length === 0) return;
    const known = this.#localAlerts.causes.state;
    const cause = outage && await storageOutageAlert(this.context, outage);
    // The host that reported the outage also reports the recovery.
    const ongoing = outage && known?.told ? [{ id: "state", title: known.title, lines: [] }] : [];
    await this.#local.record(
      cause ? [cause] : ongoing,
      this.#receivers.filter(({ namespace }) => namespace === undefined),
    );
    await this.#local.deliver(this.#receivers, false);
  }

  async #readReceivers(): Promise<void> {
    const stored = await this.context.store.maintenance.receivers().listed();
    const receivers = stored?.spec.receivers ?? [];
    this.#receivers = await Promise.all(
      receivers.map((each) => this.#withSecrets(each).catch(() => each)), // `send` reports the error
    );
  }

  /** Decrypts the receiver's secrets, unless they are already cached. */
  async #withSecrets(receiver: ReceiverWithSecrets): Promise<ReceiverWithSecrets> {
    const open = async (name: string | undefined) => {
      if (name === undefined) return undefined;
      const value = await this.openSecret({ namespace: defaultNamespace, name });
      return new TextDecoder().decode(value).trim();
    };
    return {
      ...receiver,
      webhook: receiver.webhook ?? await open(receiver.webhookSecret),
      token: receiver.token ?? await open(receiver.tokenSecret),
    };
  }

  async #causes(): Promise<AlertCause[]> {
    const { host, membership } = this.context;
    const causes = await this.readCauses();
    const down = causes.filter(({ kind }) => kind === "host");
    const isAlone = down.length > 0 &&
      membership.list().every(({ id, liveness }) =>
        id === host || liveness === "dead" || liveness === "left"
      );
    const alone = {
      id: "alone",
      title: `${host} is the only host left`,
      lines: ["If this host also fails, all services stop, and no host can send an alert"],
    };
    // An isolated host sends its own alert.
    const isolated = isolationCauseIds(membership);
    const others = causes.filter(({ id }) => !isolated.has(id));
    const all = [...isAlone ? [alone] : [], ...others.map(toAlertCause)];
    const namespaces = causes.length === 0
      ? []
      : this.#receivers.flatMap(({ namespace }) => namespace ?? []);
    for (const namespace of new Set(namespaces)) {
      all.push(
        ...(await this.readCauses([namespace])).map((each) =>
          forNamespace(namespace, toAlertCause(each))
        ),
      );
    }
    return all;
  }

  async #deliver(receiver: ReceiverSpec, content: DeliveryContent): Promise<string | undefined> {
    const { logger } = this.context;
    const why = await this.send(receiver, content);
    if (why) logger.log("warning", `Cannot send an alert to "${receiver.name}"`, { why });
    return why;
  }

  #storageProblem(): Problem | undefined {
    return this.context.isolation.problem ?? this.context.heartbeat.problem;
  }

  #senders(): string[] {
    return leaderOrder("alerts", liveHosts(this.context.membership)).slice(0, sendersMax);
  }
}

function toAlertCause(
  { id, title, reason, fix, log, command, failed, nodes = nodePaths(failed) }: CauseView,
): AlertCause {
  const lines = [
    reason,
    ...log.slice(-logLinesMax).map((line) => `| ${line}`),
    ...fix ? [`Fix: ${fix}`] : [],
    ...command ? [`More: ${command}`] : [],
  ];
  return { id, title, nodes, lines: lines.map((line) => line.slice(0, lineCharactersMax)) };
}
