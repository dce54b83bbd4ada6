import {
  defaultNamespace,
  didYouMean,
  fail,
  type Message,
  message,
  requireCapability,
  suggest,
} from "../../../../base/mod.ts";
import { zoneNamed } from "../../../../plan/mod.ts";
import { changeDocument, type OutboxSpec } from "../../../../store/mod.ts";
import type { AgentContext } from "../../../runtime/context/agent_context.ts";
import type { AlertController } from "./alert_controller.ts";
import type { Receiver, ReceiverView } from "./views.ts";

const receiversMax = 32;

/** API operations that list, add, remove and test alert receivers. */
export class AlertHandler {
  constructor(
    private readonly context: AgentContext,
    private readonly controller: AlertController,
  ) {}

  async list(): Promise<ReceiverView[]> {
    const outboxes = (await this.context.store.maintenance.alerts().newest())?.spec.outboxes;
    return (await this.#receivers()).map((each) => toReceiverView(each, outboxes?.[each.name]));
  }

  async add(receiver: Receiver): Promise<ReceiverView> {
    const { store } = this.context;
    const secrets = (await store.secrets(defaultNamespace)).map(({ name }) => name);
    checkReceiver(receiver, secrets);
    if (receiver.namespace !== undefined) await this.#checkNamespace(receiver, receiver.namespace);
    await changeDocument(store.maintenance.receivers(), (before) => {
      const others = before?.receivers.filter(({ name }) => name !== receiver.name) ?? [];
      if (others.length >= receiversMax) {
        rejectReceiver(
          receiver,
          `The limit of ${receiversMax} receivers is reached`,
          message("Remove one: ", suggest("alert remove")),
        );
      }
      return { receivers: [...others, receiver] };
    });
    this.controller.onReceiversChanged();
    return toReceiverView(receiver, undefined);
  }

  async remove(name: string): Promise<void> {
    await changeDocument(this.context.store.maintenance.receivers(), (before) => {
      const found = requireReceiver(before?.receivers ?? [], name);
      return { receivers: before!.receivers.filter((each) => each !== found) };
    });
    this.controller.onReceiversChanged();
  }

  async test(name: string): Promise<void> {
    const { host } = this.context;
    const receiver = requireReceiver(await this.#receivers(), name);
    const why = await this.controller.send(receiver, { news: [], firing: [], testOf: name });
    if (why === undefined) return;
    fail("AGENT_ALERT", {
      what: `Cannot send a message to "${name}"`,
      where: { host },
      why,
      fix: message(
        "Fix the cause on every host, because any host may send alerts. Or replace the receiver: ",
        suggest(`alert add ${name}`),
      ),
    });
  }

  async #checkNamespace(receiver: Receiver, namespace: string): Promise<void> {
    const { store } = this.context;
    const known = [...await store.namespaces(), ...await store.maintenance.confinedNamespaces()];
    if (!known.includes(namespace)) {
      rejectReceiver(
        receiver,
        `There is no namespace "${namespace}"`,
        didYouMean(namespace, known) ?? "Confine it, or deploy a service there",
      );
    }
    for (const id of await store.hosts()) {
      const host = await store.host(id).read();
      if (host) {
        requireCapability(host, "namespace-alerts", {
          what: `Cannot add receiver "${receiver.name}"`,
        });
      }
    }
  }

  async #receivers(): Promise<readonly Receiver[]> {
    return (await this.context.store.maintenance.receivers().newest())?.spec.receivers ?? [];
  }
}

function toReceiverView(receiver: Receiver, outbox: OutboxSpec | undefined): ReceiverView {
  const { news = [], sent, attempts } = outbox ?? {};
  return {
    ...receiver,
    waiting: news.length,
    ...(sent && { sent }),
    ...(attempts?.why && { why: attempts.why }),
  };
}

function requireReceiver(receivers: readonly Receiver[], name: string): Receiver {
  return receivers.find((each) => each.name === name) ?? fail("AGENT_RECEIVER_UNKNOWN", {
    what: `There is no receiver "${name}"`,
    fix: didYouMean(name, receivers.map((each) => each.name)) ??
      message("See: ", suggest("alert list")),
  });
}

function checkReceiver(receiver: Receiver, secrets: readonly string[]): void {
  const { command, mail, from, webhook, webhookSecret, form, quiet } = receiver;
  const { tokenSecret, tokenHeader } = receiver;
  if ([command, mail, webhook, webhookSecret].filter((each) => each !== undefined).length !== 1) {
    const fix = "Give one of --command, --mail, --webhook and --webhook-secret";
    rejectReceiver(receiver, "A receiver needs exactly one destination", fix);
  }
  if (from !== undefined && !mail) {
    rejectReceiver(receiver, "Only a mail receiver can have a sender address", "Leave out --from");
  }
  if (form !== undefined && (command ?? mail) !== undefined) {
    rejectReceiver(
      receiver,
      "Only a webhook receiver can have a payload format",
      "Leave out --form",
    );
  }
  if (tokenSecret !== undefined && (command ?? mail) !== undefined) {
    rejectReceiver(
      receiver,
      "Only a webhook receiver can have a token",
      "Leave out --token-secret",
    );
  }
  if (tokenHeader !== undefined && tokenSecret === undefined) {
    rejectReceiver(receiver, "A token header is set without a token", "Add --token-secret SECRET");
  }
  if (tokenHeader !== undefined && !/^[\w-]+$/.test(tokenHeader)) {
    rejectReceiver(receiver, "The header's name is invalid", "Give only a name, such as X-Api-Key");
  }
  if (quiet && form === "alertmanager") {
    const fix = "Leave out --quiet, and use mute_time_intervals in Alertmanager";
    rejectReceiver(receiver, "Alertmanager would resolve all alerts during quiet hours", fix);
  }
  const wrong = [...mail ?? [], ...from === undefined ? [] : [from]]
    .find((each) => !/^[^\s,<>-][^\s,<>]*$/.test(each));
  if (wrong !== undefined) {
    rejectReceiver(receiver, `"${wrong}" is not a mail address`, "Use one such as ops@example.org");
  }
  if (webhook !== undefined && !/^https?:$/.test(URL.parse(webhook)?.protocol ?? "")) {
    rejectReceiver(
      receiver,
      "The webhook is not an HTTP or HTTPS URL",
      "Use one such as https://ntfy.sh/TOPIC",
    );
  }
  for (const secret of [webhookSecret, tokenSecret]) {
    if (secret === undefined || secrets.includes(secret)) continue;
    const fix = didYouMean(secret, secrets) ?? message("Set it: ", suggest(`secret set ${secret}`));
    rejectReceiver(receiver, `There is no secret "${secret}" in namespace "default"`, fix);
  }
  if (quiet && zoneNamed(quiet.zone) === undefined) {
    rejectReceiver(receiver, `"${quiet.zone}" is not a time zone`, "Use one such as Europe/Berlin");
  }
  if (quiet && quiet.from === quiet.to) {
    rejectReceiver(
      receiver,
      "The quiet hours start and end at the same time",
      "Give two different times",
    );
  }
}

function rejectReceiver({ name }: Receiver, why: string, fix: Message): never {
  fail("AGENT_RECEIVER_INVALID", { what: `Cannot add receiver "${name}"`, why, fix });
}
