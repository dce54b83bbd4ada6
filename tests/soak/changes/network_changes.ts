/** Ordinary administration that breaks the packet path as a side effect. */
import { onAllHosts, type Step } from "../steps.ts";
import {
  type ChangeContext,
  deleteExtra,
  deployExtra,
  extraArguments,
  judge,
  pathStep,
  templates,
} from "./change.ts";

/** Debian's unit flushes the ruleset when it starts, and again when it stops. */
export function startNftables(context: ChangeContext): Step {
  const { victim } = context;
  return pathStep(context, {
    title: `nftables.service flushes the ruleset of ${victim}`,
    prepare: deployWeb(context),
    apply: [`${victim}# systemctl start nftables`],
    url: pageUrl(victim),
    undo: [
      `${victim}# systemctl stop nftables`,
      ...judge(context, pageUrl(victim)),
      deleteExtra(context),
    ],
    allowsOperation: true,
  });
}

export function disableForwarding(context: ChangeContext): Step {
  const { victim } = context;
  const [file, line] = ["/etc/sysctl.d/90-hardening.conf", "'net.ipv4.ip_forward = 0'"];
  return pathStep(context, {
    title: `forwarding is disabled on ${victim}`,
    prepare: deployWeb(context),
    url: pageUrl(victim),
    apply: [`${victim}# echo ${line} > ${file}; systemctl restart systemd-sysctl`],
    undo: [
      `${victim}# soak succeeds grep -x ${line} ${file}`,
      `${victim}# rm -f ${file}; sysctl -w net.ipv4.ip_forward=1`,
      deleteExtra(context),
    ],
    allowsOperation: true,
  });
}

export function killDnsServer(context: ChangeContext): Step {
  const { victim } = context;
  return pathStep(context, {
    title: `aardvark-dns is killed on ${victim}`,
    prepare: deployWeb(context),
    apply: [`${victim}# kill -s KILL $(cat /run/containers/networks/aardvark-dns/aardvark.pid)`],
    url: lookupUrl(victim, "web"),
    undo: [deleteExtra(context)],
  });
}

/** The sender's flow begins while the service is stopped, so its conntrack entry has no redirection. */
export function startUnderUdpSender(context: ChangeContext): Step {
  const { observer, victim } = context;
  return pathStep(context, {
    title: `a UDP server starts on ${victim} while its client sends`,
    prepare: [
      deployExtra(context, "echo", { HOST: victim }),
      `${observer}# soak succeeds khutulun service stop extra`,
      `h4# systemd-run -q -u sender soak send-datagrams ${victim}; sleep 3`,
    ],
    apply: [`${observer}# soak succeeds khutulun service start extra`],
    url: `udp://${victim}`,
    undo: ["h4# systemctl stop sender", deleteExtra(context)],
  });
}

export function resetPodman(context: ChangeContext): Step {
  const { victim } = context;
  return pathStep(context, {
    title: `podman is reset on ${victim}`,
    effects: [`disturbs=${victim}`],
    apply: [`${victim}# podman system reset -f`],
    // The administrator had loaded the base images by hand.
    undo: [
      `${victim}# for each in postgres psql; do podman load -qi /mnt/lab/soak/$each.tar; done`,
    ],
  });
}

/** The client's name for the host follows, as with DHCP and dynamic DNS. Programs may have to leave the old address. */
export function changeAddress(context: ChangeContext): Step {
  const { victim } = context;
  const setAddress = (last: number): string[] => [
    `h4# sed -i 's/[0-9]* ${victim}$/${last} ${victim}/' /etc/hosts`,
    `${victim}# ${templates}/set_address ${last}`,
  ];
  const original = 10 + Number(victim.slice(1));
  return pathStep(context, {
    title: `${victim} has another address`,
    effects: [`disturbs=${victim}`],
    apply: setAddress(original + 100),
    undo: [...setAddress(original), ...judge(context)],
    allowsOperation: true,
  });
}

/** Each step has its own address for the name server, so that a container cannot still use it from an earlier step. */
export function changeResolver(context: ChangeContext): Step {
  const { number, victim } = context;
  const server = `192.0.2.${100 + number % 101}`;
  return pathStep(context, {
    title: `${victim} gets another name server`,
    prepare: [
      ...deployWeb(context),
      `h4# ip address add ${server}/32 dev eth0; systemd-run -q -u resolver soak serve-names ${server}`,
    ],
    apply: [`${victim}# cp /etc/resolv.conf ~; echo nameserver ${server} > /etc/resolv.conf`],
    url: lookupUrl(victim, "outside.example.org"),
    undo: [
      `${victim}# cp ~/resolv.conf /etc`,
      `h4# systemctl stop resolver; ip address delete ${server}/32 dev eth0`,
      deleteExtra(context),
    ],
  });
}

/** Docker's installation sets this policy. The failed replica would hold back a rolling update. */
export function dropForwardedByPolicy(context: ChangeContext): Step {
  const { observer, third, victim } = context;
  return pathStep(context, {
    title: `the FORWARD policy of ${victim} is DROP, and a replica on ${third} has failed`,
    prepare: [
      ...deployWeb(context),
      `${third}# touch /etc/extra/broken`,
      `${observer} within 30s# khutulun service list | grep -E '^extra +(degraded|failed)' || ! sleep 2`,
    ],
    apply: [`${victim}# iptables -P FORWARD DROP`],
    url: pageUrl(victim),
    undo: [
      `${victim}# soak succeeds grep -x -- '-P FORWARD DROP' <<< $(iptables -S); iptables -P FORWARD ACCEPT`,
      `${third}# rm /etc/extra/broken`,
      deleteExtra(context),
    ],
  });
}

/** A new network must avoid the VPN's route, and a later route into the network's subnet must be reported. */
export function addVpnRoutes(context: ChangeContext): Step {
  const { observer, victim } = context;
  const plan = `khutulun service plan ${extraArguments("web", { SPARED: observer })} -o json`;
  return pathStep(context, {
    title: `a VPN on ${victim} routes the subnets of new networks`,
    prepare: [
      ...onAllHosts("mkdir -p /etc/extra"),
      `${victim}# ip link add vpn0 up type veth peer name vpn1; ip link set vpn1 up`,
      `${victim}# soak route-subnet ${plan}`,
      `${observer}# soak changed; soak avoids-route ${plan}`,
      deployExtra(context, "web", { SPARED: observer }),
      `${victim}# soak succeeds curl -sfm 10 '${lookupUrl(victim, "web")}'`,
    ],
    apply: [`${victim}# soak route-subnet khutulun instance list extra -o json`],
    url: lookupUrl(victim, "web"),
    undo: [`${victim}# ip link delete vpn0`, deleteExtra(context)],
  });
}

/** Deploys a web server with a published port on the changed host and on the third host. */
function deployWeb(context: ChangeContext): string[] {
  return [
    ...onAllHosts("mkdir -p /etc/extra"),
    deployExtra(context, "web", { SPARED: context.observer }),
  ];
}

function pageUrl(host: string): string {
  return `http://${host}:8081/`;
}

/** The request succeeds if the container can resolve the name. */
function lookupUrl(host: string, name: string): string {
  return `${pageUrl(host)}cgi-bin/lookup?${name}`;
}
