import { exec, Finding, Request } from "../../plugin-pdk/assemblyscript/mod";
import { needsSystemd } from "../_shared/doctor";
import { probe } from "../_shared/probe";

const check = "virtual machines";

/** Reports whether the host can run virtual machines. */
export function checkLibvirt(request: Request): Finding {
  const host = request.host;
  if (host.systemd == "none") return new Finding(check, "ok", needsSystemd);
  // A user's libvirt daemon is not queried, because the query would start the daemon inside the agent's unit.
  if (host.systemd == "system" && !exec(["virsh", "-c", "qemu:///system", "uri"]).isOk) {
    const fix = "Start it: systemctl start libvirtd.socket (or virtqemud.socket)";
    return new Finding(
      check,
      "warning",
      "Virtual machines cannot start: the libvirt daemon does not respond",
      fix,
    );
  }
  const version = probe(["virsh", "--version"]).stdout.trim();
  const notes = [`Can run, with libvirt ${version}`];
  if (!probe(["test", "-w", "/dev/kvm"]).isOk) {
    notes.push("the agent cannot use /dev/kvm, so machines are emulated and many times slower");
  }
  return new Finding(check, "ok", notes.join("; "));
}
