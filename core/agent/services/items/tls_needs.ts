import { isDnsLabel, type JsonObject } from "../../../base/mod.ts";
import { edgeKey, type Vertex } from "../../../clout/mod.ts";
import { labelOf, offeredSites } from "../../../mesh/mod.ts";
import {
  certificateSettingsOf,
  externalNodeOf,
  type Instance,
  isCertificate,
  isTrusted,
} from "../../../plan/mod.ts";
import {
  type CertificateNeed,
  hasFiles,
  loginsFolder,
  ownPaths,
  pathFor,
  sitesFolder,
  trustedEndsOf,
  type TrustedNeeds,
  type TrustedPlace,
  whyNoFiles,
} from "../state/trusted_ends.ts";
import type { Obstacle, ServiceSnapshot } from "./built_item.ts";
import type { ItemValues } from "./item_values.ts";

/** Returns the certificates and keys that an instance needs, or `undefined` if it needs none. */
export function tlsNeedsOf(values: ItemValues, instance: Instance): TrustedNeeds | undefined {
  const { snapshot, vertex } = values.parts(instance);
  if (vertex === undefined) return undefined;
  const { addresses, clout, elsewhere, ref, zone } = snapshot;
  const barred = new Set(
    vertex.edges.filter(({ target }) => {
      const node = clout.vertexes.get(target);
      return node && externalNodeOf(node) && !elsewhere?.has(target);
    }).map(edgeKey),
  );
  const ends = trustedEndsOf({ clout, service: ref.service }, vertex).map((each) =>
    barred.has(each.folder) ? { ...each, isBarred: true as const } : each
  );
  if (ends.length === 0 && !vertex.edges.some(hasFiles)) return undefined;
  const place = values.trustedPlace(instance);
  const certificates = certificatesOf(snapshot, vertex, place);
  if (ends.length === 0 && certificates.length === 0) return undefined;
  const node = labelOf(vertex.name);
  const labels = [node, `${node}-${instance.index}`].filter(isDnsLabel);
  const address = addresses.get(instance.host);
  return {
    ends,
    certificates,
    names: [
      ...zone ? labels.map((label) => zone.nameOf(label, ref)) : [],
      ...address ? [address] : [],
    ],
    shown: {
      ...(ends.some(({ side }) => side === "target") && {
        own: Object.fromEntries(ownPaths(place)),
      }),
      to: Object.fromEntries(
        vertex.edges.filter(hasFiles).map((edge) => {
          const target = clout.vertexes.get(edge.target);
          const other = target && externalNodeOf(target);
          const name = target && isTrusted(edge) &&
            zone?.nameOf(labelOf(other?.node ?? target.name), {
              ...ref,
              ...(other && { service: other.service }),
            });
          const paths = ["certificate", "key", "authority"].map((each) =>
            [each, pathFor(edge, each, place)!] as const
          );
          return [target?.name ?? edge.target, {
            ...Object.fromEntries(paths),
            ...(name && { name }),
          }];
        }),
      ),
    },
  };
}

function certificatesOf(
  { clout, artifact, front }: ServiceSnapshot,
  vertex: Vertex,
  { seenAt }: TrustedPlace,
): CertificateNeed[] {
  return vertex.edges.filter(hasFiles).flatMap((edge) => {
    const target = clout.vertexes.get(edge.target);
    if (target === undefined || !isCertificate(target)) return [];
    const { acme, ...settings } = certificateSettingsOf(target);
    const [first, ...rest] = acme?.dnsCommand ?? [];
    const script = artifact(target.artifacts.get(first)?.file ?? "")?.path;
    const whole = acme && { ...acme, ...(script && { dnsCommand: [script, ...rest] }) };
    const offered = settings.forSites && front?.found && offeredSites(front.found.sites, vertex);
    const sites = offered && {
      names: [...new Set(offered.map(({ name }) => name))],
      configured: offered.filter((each) => each.settings),
      logins: `${seenAt}/${edgeKey(edge)}/${loginsFolder}`,
      directory: `${seenAt}/${edgeKey(edge)}/${sitesFolder}`,
    };
    return [{
      ...(sites && { sites }),
      folder: edgeKey(edge),
      node: target.name,
      wish: { ...settings, ...whole && { acme: whole } },
    }];
  });
}

/** Returns the reason why an instance cannot get its certificates, either permanently or for now. */
export function tlsObstacle(
  values: ItemValues,
  instance: Instance,
  { ends }: TrustedNeeds,
): Obstacle {
  const { vertex } = values.parts(instance);
  if (vertex === undefined || instance.want === "absent") return {};
  const problem = whyNoFiles(vertex);
  if (problem) return { problem };
  const barred = ends.find(({ isBarred }) => isBarred)?.target;
  if (barred === undefined) return {};
  const { node, service } = barred;
  return { waitsFor: `its certificate waits for node "${node}" of service "${service}"` };
}

/** Returns the plugin properties that mount the certificate directory into a container. */
export function tlsMountProperties(values: ItemValues, instance: Instance): JsonObject {
  const { directory, seenAt } = values.trustedPlace(instance);
  return directory === seenAt ? {} : { trusted_directory: directory, trusted_seen_at: seenAt };
}
