import { jsonToClout } from "../clout/mod.ts";
import { type CopyRequest, CopySource } from "../copy/mod.ts";
import type { HostPlan } from "../plan/mod.ts";
import { Backups } from "./features/data/directories/backups.ts";
import { findShared } from "./features/data/directories/moved_data.ts";
import { planHere } from "./engine/deploy/plan_here.ts";
import { memoryUsedHere } from "./features/hosts/admin/mod.ts";
import { ownedHere } from "./runtime/members/owned_there.ts";
import type {
  BackupAnswer,
  BackupRequest,
  HostPlanRequest,
  MoveAnswer,
  MoveStep,
  OwnedThere,
  OwnedWanted,
  PeerUseCases,
  UsedMemory,
} from "./runtime/members/peers.ts";
import type { UpkeepAnswer, UpkeepRequest } from "./runtime/members/upkeep_requests.ts";
import type { DataExports } from "./features/data/moves/data_exports.ts";
import type { MoveDesk } from "./features/data/moves/move_desk.ts";
import type { ReconcileContext } from "./engine/reconcile/reconcile_context.ts";
import type { TrustDesk } from "./features/security/trust/mod.ts";
import type { Upkeep } from "./upkeep.ts";

/** Answers what agents of other hosts ask, and this one's own drafts: the same questions give the same plans. */
export class PeerDesk implements PeerUseCases {
  readonly #context: ReconcileContext;
  readonly #trust: TrustDesk;
  readonly #copySource: CopySource;
  readonly #moves: MoveDesk;
  readonly #backups: Backups;
  readonly #exports: Pick<DataExports, "watching">;
  readonly #upkeep: Pick<Upkeep, "answer">;

  constructor(
    context: ReconcileContext,
    { trust, moves, exports, upkeep }: {
      readonly trust: TrustDesk;
      readonly moves: MoveDesk;
      readonly exports: Pick<DataExports, "watching">;
      readonly upkeep: Pick<Upkeep, "answer">;
    },
  ) {
    this.#exports = exports;
    this.#upkeep = upkeep;
    this.#backups = new Backups(context);
    this.#context = context;
    this.#trust = trust;
    this.#moves = moves;
    this.#copySource = new CopySource(
      context.copying,
      async (id) => await findShared(context, id) ?? await context.copies.find(id),
    );
  }

  async hostPlan(request: HostPlanRequest): Promise<HostPlan> {
    return await planHere(this.#context, request, jsonToClout(request.clout));
  }

  async purgeData(copies: readonly string[]): Promise<readonly string[]> {
    return await this.#context.copies.purge(copies);
  }

  async copyData(id: string, request: CopyRequest): Promise<ReadableStream<Uint8Array>> {
    const answer = await this.#copySource.answer(id, request);
    return request.ask === "archive" ? this.#exports.watching(id, answer) : answer;
  }

  takeBackup(request: BackupRequest): Promise<BackupAnswer> {
    return this.#backups.take(request);
  }

  moveStep(request: MoveStep): Promise<MoveAnswer> {
    return this.#moves.step(request);
  }

  async memoryUsed(): Promise<readonly UsedMemory[]> {
    return await memoryUsedHere(this.#context);
  }

  async owned(wanted: OwnedWanted): Promise<readonly OwnedThere[]> {
    return await ownedHere(this.#context, wanted);
  }

  upkeep(request: UpkeepRequest): Promise<UpkeepAnswer> {
    return this.#upkeep.answer(request);
  }

  ring(): Promise<string> {
    return this.#trust.ring();
  }

  offerRing(ring: string): Promise<string> {
    return this.#trust.ring(ring);
  }
}
