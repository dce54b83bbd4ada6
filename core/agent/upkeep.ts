import { AlertDesk } from "./features/status/alerts/alert_desk.ts";
import { AlertKeeper } from "./features/status/alerts/alert_keeper.ts";
import { BackupDesk } from "./features/data/backups/backup_desk.ts";
import { BackupKeeper } from "./features/data/backups/backup_keeper.ts";
import { BackupQueue } from "./features/data/backups/backup_queue.ts";
import { backupAges, backupNotes, viewBackups } from "./features/data/backups/tell_backups.ts";
import { BoardDesk } from "./features/status/overview/board_desk.ts";
import { CertificateKeeper } from "./features/security/certificates/certificate_keeper.ts";
import { ChallengeServer } from "./features/security/certificates/challenge_server.ts";
import { renewCertificates } from "./features/security/certificates/renew_certificates.ts";
import { isOver } from "./features/security/certificates/renewal.ts";
import { SealedKeys } from "./features/security/certificates/sealed_keys.ts";
import {
  certificateNotes,
  viewCertificates,
} from "./features/security/certificates/tell_certificates.ts";
import type { AgentPorts } from "./runtime/context/agent_ports.ts";
import type { HostControl } from "./runtime/context/host_control.ts";
import type { Deployer } from "./engine/deploy/deployer.ts";
import type { Isolation } from "./runtime/fencing/isolation.ts";
import type { HostAdmin } from "./features/hosts/admin/mod.ts";
import { findExec } from "./features/status/inspect/attach_commands.ts";
import { readServices } from "./features/status/inspect/read_services.ts";
import type { UpkeepAnswer, UpkeepRequest } from "./runtime/members/upkeep_requests.ts";
import type { DataExports } from "./features/data/moves/data_exports.ts";
import { RebootDesk } from "./features/hosts/reboots/reboot_desk.ts";
import { RebootKeeper } from "./features/hosts/reboots/reboot_keeper.ts";
import { withoutRebooting } from "./features/hosts/reboots/round.ts";
import { SystemdControl } from "./features/hosts/reboots/systemd_control.ts";
import type { ReconcileContext } from "./engine/reconcile/reconcile_context.ts";
import { StateBackupController } from "./features/recovery/state_backup_controller.ts";
import type { TrustDesk } from "./features/security/trust/mod.ts";
import type { ServiceState } from "./services/state/service_state.ts";
import type { UseCases } from "./use_cases.ts";

interface UpkeepParts {
  readonly deployer: Deployer;
  readonly isolation: Isolation;
  readonly trust: TrustDesk;
  readonly exports: DataExports;
  readonly admin: HostAdmin;
}

/** Joins the parts by which a cluster looks after itself, and calls when it needs a person. */
export class Upkeep {
  readonly board: BoardDesk;
  readonly certificates: CertificateKeeper;
  readonly #context: ReconcileContext;
  readonly #parts: UpkeepParts;
  readonly #alerts: AlertKeeper;
  readonly #backups: BackupKeeper;
  readonly #stateBackups: StateBackupController;
  readonly #reboots: RebootKeeper;
  readonly #control: HostControl;
  readonly #keys: SealedKeys;
  readonly #challenges: ChallengeServer;
  readonly #random: AgentPorts["random"];

  constructor(context: ReconcileContext, parts: UpkeepParts, ports: AgentPorts) {
    const { deployer, isolation, trust, exports, admin } = parts;
    const { http, random, hostControl: control = new SystemdControl(context) } = ports;
    const openSecret: TrustDesk["openSecret"] = (ref) => trust.openSecret(ref);
    this.#context = context;
    this.#parts = parts;
    this.#random = random;
    this.#control = control;
    this.board = new BoardDesk(context, {
      guard: (work) => isolation.guard(work),
      isolated: () => isolation.problem,
      unwritten: () => context.heartbeat.problem,
      refusals: (ref) => deployer.refusals(ref),
    });
    const causes = async () => withoutRebooting(context, await this.board.causes());
    this.#alerts = new AlertKeeper(context, { isolation, http, causes, openSecret });
    this.#backups = new BackupKeeper({
      ...{ ...context, exports, openSecret, queue: new BackupQueue(context, random) },
      inside: ({ ref }, instance, argv) => findExec(context, ref, instance, argv, { here: true }),
    }, isolation);
    this.#stateBackups = new StateBackupController(context, isolation);
    this.#reboots = new RebootKeeper(context, { admin, deployer, control, isolation });
    const keys = this.#keys = new SealedKeys(context, () => trust.seals());
    const server = this.#challenges = new ChallengeServer(ports, context.host);
    this.certificates = new CertificateKeeper(context, { keys, server, http, random, openSecret });
  }

  /** Answers what people ask. */
  useCases(): Pick<UseCases, "alerts" | "backups" | "certificates" | "reboots" | "stateBackups"> {
    const context = this.#context;
    const { deployer, isolation } = this.#parts;
    const guarded =
      <Args extends unknown[], T>(work: (...args: Args) => Promise<T>) => (...args: Args) =>
        isolation.guard(() => work(...args));
    const listed = <View>(
      view: (context: ReconcileContext, state: ServiceState) => Promise<View[]>,
    ) =>
      guarded(async (filter: { readonly namespace?: string; readonly service?: string }) => {
        const states = await readServices(context, filter);
        return (await Promise.all(states.map((each) => view(context, each)))).flat();
      });
    const alerts = new AlertDesk(context, this.#alerts);
    const backups = new BackupDesk(context, deployer, this.#backups);
    const parts = { keeper: this.#reboots, control: this.#control, random: this.#random };
    const reboots = new RebootDesk(context, parts);
    return {
      stateBackups: this.#stateBackups,
      alerts: {
        list: guarded(() => alerts.list()),
        add: guarded((receiver) => alerts.add(receiver)),
        remove: guarded((name) => alerts.remove(name)),
        test: guarded((name) => alerts.test(name)),
      },
      backups: {
        list: listed(viewBackups),
        make: guarded((ref, options) => backups.make(ref, options)),
        trial: guarded((ref, options) => backups.trial(ref, options)),
        restore: guarded((ref, options) => backups.restore(ref, options)),
      },
      certificates: {
        list: listed(viewCertificates),
        renew: guarded((ref, { node }) => renewCertificates(context, this.certificates, ref, node)),
        authority: guarded(async () => ({
          certificate: (await this.#keys.authority()).certificate,
        })),
      },
      reboots: {
        begin: guarded((request) => reboots.begin(request)),
        get: guarded(() => reboots.get()),
        cancel: guarded((asking) => reboots.cancel(asking)),
      },
    };
  }

  /** Returns what `why` says of the upkeep of a service. */
  async notes(state: ServiceState): ReturnType<typeof backupNotes> {
    const notes = await backupNotes(this.#context, state);
    return { ...notes, lines: [...notes.lines, ...await certificateNotes(this.#context, state)] };
  }

  backupAges(): ReturnType<typeof backupAges> {
    return backupAges(this.#context, this.#backups.services());
  }

  /** Is told of each service that this host goes over. */
  see(state: ServiceState): void {
    this.#backups.see(state);
  }

  /** Passes keys on to hosts that have joined, and removes those that are over. */
  keepKeys(): Promise<void> {
    return this.#keys.keep((spec) => isOver(spec, this.#context.clock.nowMs()));
  }

  async run(signal: AbortSignal): Promise<void> {
    const controllers = [this.#alerts, this.#backups, this.#stateBackups, this.#reboots];
    await Promise.all(controllers.map((each) => each.run(signal)));
    await this.certificates.close();
  }

  /** Answers the agent of another host. */
  async answer(request: UpkeepRequest): Promise<UpkeepAnswer> {
    switch (request.ask) {
      case "look":
        this.#alerts.look();
        this.#reboots.look();
        if (!this.#parts.isolation.problem) await this.#context.restore.check();
        return {};
      case "state":
        return this.#alerts.standing();
      case "reboot":
        return { needsReboot: await this.#control.needsReboot() };
      case "challenges":
        await this.#challenges.change(request.challenges);
        return {};
      case "authority":
        await this.#parts.trust.takeAuthority(request);
        return {};
      case "backup":
        return { backups: await this.#backups.answer(request.task) };
    }
  }
}
