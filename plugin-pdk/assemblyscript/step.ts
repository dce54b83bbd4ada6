import { hostEnd, hostExec, hostRemoveFile, hostSpawn, hostWriteFile } from "./imports";
import { Json } from "./json";
import { storeText, takeText } from "./kernel";

/**
 * Builder for one change to the host. The final method, such as `write` or `exec`, appends the step to the plan.
 *
 *     new Step("write " + path, item.id, "write the page of " + item.id)
 *       .owning("file:" + path)
 *       .write(path, "0644", "hello");
 */
export class Step {
  private readonly header: Json = Json.object();
  private readonly needed: Json = Json.list();
  private readonly owned: Json = Json.list();
  private isJoinable: bool = false;
  private isLasting: bool = false;
  private isWhole: bool = false;
  private variables: Json | null = null;

  constructor(
    /** Identifies the step in a host's plan. Steps with the same key run only once. */
    readonly key: string,
    /** The id of the item to which the step belongs. */
    item: string,
    /** A short description for users, starting with a verb. */
    why: string,
  ) {
    this.header.setText("key", key).setText("item", item).setText("why", why)
      .set("needs", this.needed).set("owns", this.owned);
  }

  /** Runs after the step with this key. */
  needing(key: string): Step {
    this.needed.push(Json.text(key));
    return this;
  }

  /** Runs after the steps with these keys. */
  needingAll(keys: string[]): Step {
    for (let i = 0; i < keys.length; i++) this.needing(keys[i]);
    return this;
  }

  /**
   * Declares a resource that the step creates, such as `file:/…` or `unit:…`. The ledger records it before the step
   * runs.
   */
  owning(resource: string): Step {
    this.owned.push(Json.text(resource));
    return this;
  }

  /**
   * With `start`, the step waits for the item's dependencies to start. With `stop`, it waits for the item's dependents
   * to stop.
   */
  gated(gate: string): Step {
    this.header.setText("gate", gate);
    return this;
  }

  within(timeoutMs: i32): Step {
    this.header.set("timeoutMs", Json.number(timeoutMs));
    return this;
  }

  /**
   * Allows batching with commands that differ only in the last argument, as in `systemctl start a b c`. If the batch
   * fails, each command runs separately.
   */
  joinable(): Step {
    this.isJoinable = true;
    return this;
  }

  /**
   * Runs the command in the background for up to two hours. Only dependent steps wait for it. The command survives
   * replanning and agent restarts: a later step with the same key and command attaches to it. Needs contract 2.
   */
  lasting(): Step {
    this.isLasting = true;
    return this;
  }

  /**
   * Marks the command as atomic: if it fails, the item does not own the step's resources. A resource that a user later
   * creates with the same name is then not removed with the item. Needs contract 2.
   */
  whole(): Step {
    this.isWhole = true;
    return this;
  }

  /**
   * Runs the step only if no other item on the host owns `resource`. Use this to remove a shared resource such as
   * `other:image:REFERENCE`. Needs contract 2.
   */
  sole(resource: string): Step {
    this.header.setText("sole", resource);
    return this;
  }

  /** Sets advice for the user if the command fails. Needs contract 2. */
  fix(what: string): Step {
    this.header.setText("fix", what);
    return this;
  }

  /** Sets the command's environment variables, as an object of strings. The manifest must list their names. */
  having(environment: Json): Step {
    this.variables = environment;
    return this;
  }

  /** Runs a command. Exit code 0 and the codes in `okExit` count as success. */
  exec(argv: string[], okExit: i32[] = []): void {
    const input = this.input().set("argv", Json.texts(argv));
    if (this.isJoinable) input.set("joinable", Json.boolean(true));
    if (this.isLasting) input.set("lasting", Json.boolean(true));
    if (this.isWhole) input.set("whole", Json.boolean(true));
    const variables = this.variables;
    if (variables !== null) input.set("env", variables);
    if (okExit.length > 0) {
      const codes = Json.list();
      codes.push(Json.number(0));
      for (let i = 0; i < okExit.length; i++) codes.push(Json.number(okExit[i]));
      input.set("okExit", codes);
    }
    takeText(hostExec(storeText(input.toString())));
  }

  /** Replaces a file atomically. */
  write(path: string, mode: string, text: string): void {
    const input = this.input().setText("path", path).setText("mode", mode).setText("text", text);
    takeText(hostWriteFile(storeText(input.toString())));
  }

  /** Atomically replaces a file with one of the item's artifacts. */
  copy(path: string, mode: string, artifactPath: string, digest: string): void {
    const artifact = Json.object().setText("path", artifactPath).setText("digest", digest);
    const input = this.input().setText("path", path).setText("mode", mode);
    takeText(hostWriteFile(storeText(input.set("artifact", artifact).toString())));
  }

  /** Removes a file, or a whole directory tree if `isRecursive` is set. */
  remove(path: string, isRecursive: bool = false): void {
    const input = this.input().setText("path", path);
    if (isRecursive) input.set("recursive", Json.boolean(true));
    takeText(hostRemoveFile(storeText(input.toString())));
  }

  /** Starts a process that the agent supervises without systemd. See `SpawnEffect` in the contract. */
  spawn(spawned: Json): void {
    const input = this.input();
    const names = spawned.keys();
    for (let i = 0; i < names.length; i++) input.set(names[i], spawned.at(names[i]));
    takeText(hostSpawn(storeText(input.toString())));
  }

  /** Stops the process whose id is in the pid file. */
  end(pidPath: string, graceMs: i64): void {
    const input = this.input().setText("pidPath", pidPath)
      .set("graceMs", Json.number(graceMs as f64));
    takeText(hostEnd(storeText(input.toString())));
  }

  private input(): Json {
    return Json.object().set("step", this.header);
  }
}
