/** Fixtures of a cluster with sites: healthy, with a fault of the packet path, without a front, with replicas on one host, with a lost host, and with hundreds of sites. */
import type { CauseView } from "../../../../core/api/mod.ts";
import { office } from "./office.ts";
import { minutesAgo, type Scene, type SceneService } from "./scene.ts";

const front: SceneService = { name: "front", nodes: { proxy: { on: ["alpha", "charlie"] } } };
const shop: SceneService = {
  name: "shop",
  urls: ["https://shop.example.org", "https://example.org/api"],
  nodes: { web: { on: ["alpha", "bravo"] }, database: { on: ["bravo"] } },
};
const blog: SceneService = {
  name: "blog",
  namespace: "marketing",
  urls: ["https://*.blog.example.org"],
  nodes: { blog: { on: ["charlie"] } },
};
const wiki: SceneService = {
  name: "wiki",
  urls: ["https://wiki.example.org"],
  nodes: { wiki: { on: ["alpha"] } },
};

const noInstances = { log: [], failed: [], count: 0, waiting: [] };

export const servedSites: Scene = {
  ...office,
  services: [front, shop, blog, wiki],
  causes: [],
  stories: office.stories.slice(2),
};

const pathCause: CauseView = {
  id: "path-1",
  kind: "path",
  title: "bravo does not forward packets to its containers",
  since: minutesAgo(3),
  reason: "The setting net.ipv4.ip_forward is 0. This affects shop",
  fix: "Set net.ipv4.ip_forward = 1 in /etc/sysctl.d/90-hardening.conf, and run: sysctl --system",
  host: "bravo",
  command: "khutulun why shop",
  ...noInstances,
};

export const pathFault: Scene = {
  ...servedSites,
  services: [
    front,
    {
      ...shop,
      causes: [{
        id: "path-1",
        kind: "path",
        title: pathCause.title,
        why: "The setting net.ipv4.ip_forward is 0",
        fix: pathCause.fix,
      }],
    },
    blog,
    wiki,
  ],
  causes: [pathCause],
};

export const missingFront: Scene = {
  ...servedSites,
  services: [shop, blog, wiki].map((each) => ({
    ...each,
    unserved: "no front runs in this cluster",
  })),
  causes: [{
    id: "front-1",
    kind: "front",
    title: "Sites are not served",
    reason: "No front runs in this cluster. This affects marketing/blog, shop and wiki",
    fix: "Deploy a front: khutulun service deploy front library/front",
    command: "khutulun why shop",
    ...noInstances,
  }],
};

export const crowdedReplicas: Scene = {
  ...servedSites,
  services: [front, { ...shop, nodes: { web: { on: ["bravo", "bravo"] } } }, blog, wiki],
  causes: [{
    id: "replicas-1",
    kind: "replicas",
    title: 'All 2 replicas of "web" run on host "bravo"',
    reason: "If that host fails, all of them stop. This affects shop",
    fix: "Move a replica: khutulun service move shop web-1 --to alpha",
    host: "bravo",
    command: "khutulun why shop",
    isWarning: true,
    ...noInstances,
  }],
};

const lost = { 0: { state: "failed", phase: "lost", why: "its host is down" } } as const;

export const lostHost: Scene = {
  ...servedSites,
  hosts: office.hosts.map((each) => each.name === "charlie" ? { ...each, liveness: "dead" } : each),
  services: [{ ...front, nodes: { proxy: { on: ["alpha"] } } }, shop, wiki, {
    ...blog,
    unserved: "no replica is ready",
    nodes: { blog: { on: ["charlie"], overrides: lost } },
  }],
  causes: [{
    id: "host-1",
    kind: "host",
    title: "charlie is down",
    since: minutesAgo(12),
    reason: "blog of marketing/blog waits for data on this host",
    fix: [
      "Start charlie. If it will not return, restore its data on another host:",
      "khutulun data restore marketing/blog posts-0 --backup latest --to HOST --confirm",
      "khutulun data restore marketing/blog uploads-0 --from BACKUP --to HOST --confirm",
    ].join("\n"),
    host: "charlie",
    command: "khutulun host show charlie",
    ...noInstances,
  }],
};

export const manySites: Scene = {
  ...pathFault,
  services: [...pathFault.services, {
    name: "pages",
    urls: Array.from({ length: 900 }, (_, at) => `https://customer-${at}.pages.example.org`),
    nodes: { pages: { on: ["alpha", "charlie"] } },
  }],
};
