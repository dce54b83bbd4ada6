import type { YamlNode } from "../../yaml/mod.ts";
import {
  get,
  itemsOf,
  type KeyImport,
  type KeyImports,
  noteUnpinnedImage,
  type ServiceImport,
  textOf,
} from "../compose/mod.ts";
import { type NodeDraft, secretLabel, type TemplatePath } from "../draft/mod.ts";
import { message, shellQuote, suggest } from "../../base/mod.ts";
import { parseOptions } from "./model_nodes.ts";

/** Converters for the keys that the quadlet import adds to the Compose model. */
export const quadletKeys: KeyImports = {
  // Unlike in Compose, a short image name is kept, because podman resolves it with the host's registry configuration.
  Image(service, value) {
    const place = service.set("image", service.context.inputs.text(value));
    const isPulled = textOf(get(service.definition, "pull_policy")) !== "never";
    if (isPulled) noteUnpinnedImage(service, value, place);
    return place;
  },

  EnvironmentFile(service, value) {
    const place = service.set(
      "environment_files",
      itemsOf(value).map((item) => service.text(item)),
    );
    for (const item of itemsOf(value)) {
      service.addNote("differs", item, "must exist on every host that runs the service", {
        key: "Container.EnvironmentFile",
        place,
        item: textOf(item),
      });
    }
    return place;
  },

  Secret: (service, value) => itemsOf(value).map((item) => secret(service, item)).at(0),

  PodmanArgs: podmanArguments((service) => service.node),
  PodArgs: podmanArguments((service) => service.networkOwner),

  // `makePods()` has already added the container to its pod.
  Pod: (service) => service.node.at("requirements"),
};

function podmanArguments(ownerOf: (service: ServiceImport) => NodeDraft): KeyImport {
  return (service, value) =>
    ownerOf(service).addArguments(
      ...itemsOf(value).map((item) => service.context.inputs.text(item)),
    );
}

/** Converts a podman secret (`Secret=NAME,type=env,target=VARIABLE`) to a cluster secret. */
function secret(service: ServiceImport, item: YamlNode): TemplatePath {
  const options = new Map(
    parseOptions(textOf(item) ?? "").map(([option, value]) =>
      value === undefined ? ["source", option] : [option, value]
    ),
  );
  const name = options.get("source") ?? "";
  const label = secretLabel(name);
  const isValue = options.get("type") === "env";
  const target = options.get("target") ?? name;
  const property = isValue ? "secret_values" : "secrets";
  const variable = isValue ? target : `${name.toUpperCase().replaceAll(/\W/g, "_")}_FILE`;
  service.node.map(property).set(variable, label);
  const place = service.node.at("properties", property, variable);
  const more = { key: "Container.Secret", place };
  const path = target.startsWith("/") ? target : `/run/secrets/${target}`;
  if (!isValue && path !== `/run/secrets/${label}`) {
    const what = `the secret is at /run/secrets/${label} in the container instead of ${path}`;
    service.addNote("differs", item, what, more);
  }
  for (const [option, value] of options) {
    if (/^(source|type|target)$/.test(option)) continue;
    service.addNote("lost", item, `the option ${option}=${value} of secret "${name}"`, more);
  }
  const show = `podman secret inspect --showsecret --format '{{.SecretData}}' ${shellQuote(name)}`;
  service.addNote("decide", item, `secret "${label}" has to be set`, {
    ...more,
    fix: message(`${show} | `, suggest(`secret set ${label}`)),
  });
  return place;
}
