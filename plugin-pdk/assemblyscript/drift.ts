import { Json } from "./json";

/** The result of `Plugin.findDrift`. */
export class Drift {
  readonly json: Json = Json.object();
  private readonly faults: Json = Json.list();
  private readonly commands: Json = Json.list();
  private readonly files: Json = Json.list();

  /** @param lost The resources whose services must be reconciled. */
  constructor(lost: string[] = []) {
    this.json.set("lost", Json.texts(lost)).set("faults", this.faults)
      .set("watch", Json.object().set("commands", this.commands).set("files", this.files));
  }

  /** Adds a resource whose service must be reconciled. */
  lose(resource: string): void {
    this.json.at("lost").push(Json.text(resource));
  }

  /**
   * Adds a fault, unless it affects no resource. The agent runs the commands in `repair`, and reports the fault if it remains.
   * Users of all namespaces can read the texts, so the texts must name no service.
   */
  fault(
    id: string,
    title: string,
    why: string,
    fix: string,
    resources: string[],
    repair: string[][] = [],
  ): void {
    if (resources.length == 0) return;
    const commands = Json.list();
    for (let i = 0; i < repair.length; i++) commands.push(Json.texts(repair[i]));
    this.faults.push(
      Json.object().setText("id", id).setText("title", title).setText("why", why)
        .setText("fix", fix).set("resources", Json.texts(resources)).set("repair", commands),
    );
  }

  /** Requests another call if the result of an observing command changes. */
  watchCommand(argv: string[]): void {
    this.commands.push(Json.texts(argv));
  }

  /** Requests another call if a file's text changes. */
  watchFile(path: string): void {
    this.files.push(Json.text(path));
  }

  /** Sets the option `memo` of the next call. */
  remember(memo: string): void {
    this.json.setText("memo", memo);
  }
}
