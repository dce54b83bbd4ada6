/**
 * The systemd plugin runs programs for other plugins as systemd units. On a host without systemd, the agent supervises
 * the processes instead. Callers see the difference only in the steps and in the `unit` attribute.
 */
import { Answer, Plugin, Request, serve } from "../../plugin-pdk/assemblyscript/mod";
import { SystemdProvider } from "./systemd_provider";
import { LogOptions, Provider } from "./provider";
import { Supervisor } from "./supervisor";
import { ExecRequest } from "./exec_request";

/** The time limit of a health check whose caller gives none. */
const checkTimeoutMs: i64 = 60_000;

class Systemd extends Plugin {
  describe(): string {
    return "Runs programs as systemd units";
  }

  override reconcile(request: Request): Answer[] {
    const provider = providerOf(request);
    const answers: Answer[] = [];
    for (let i = 0; i < request.items.length; i++) {
      answers.push(provider.reconcile(request.items[i]));
    }
    return answers;
  }

  override observe(request: Request): Answer[] {
    const provider = providerOf(request);
    const answers: Answer[] = [];
    for (let i = 0; i < request.items.length; i++) {
      answers.push(provider.observe(request.items[i]));
    }
    return answers;
  }

  override remove(request: Request): Answer[] {
    const provider = providerOf(request);
    const answers: Answer[] = [];
    for (let i = 0; i < request.items.length; i++) {
      answers.push(provider.remove(request.items[i]));
    }
    return answers;
  }

  /** Returns `options.argv` as a command with the item's `environment`, `user`, `group` and `workingDirectory`. */
  override interact(request: Request): Answer[] {
    const provider = providerOf(request);
    const argv = request.options.at("argv").asTexts();
    const isCheck = request.options.booleanOr("check", false);
    const timeoutMs = request.options.integerOr("timeoutMs", checkTimeoutMs);
    const answers: Answer[] = [];
    for (let i = 0; i < request.items.length; i++) {
      const item = request.items[i];
      answers.push(provider.interact(item, new ExecRequest(item, argv, isCheck, timeoutMs)));
    }
    return answers;
  }

  override logs(request: Request): Answer[] {
    const provider = providerOf(request);
    const options = new LogOptions(request.options);
    const answers: Answer[] = [];
    for (let i = 0; i < request.items.length; i++) {
      answers.push(provider.logs(request.items[i], options));
    }
    return answers;
  }
}

function providerOf(request: Request): Provider {
  return request.host.systemd == "none" ? new Supervisor(request) : new SystemdProvider(request);
}

export function call(): i32 {
  return serve(new Systemd());
}
