/** A lab host with Debian's kernel, which QEMU emulates. Its `/mnt/lab` is a private copy of the shared folder. */
import { parentOf } from "../../core/base/mod.ts";
import { must } from "./command.ts";
import { GuestHost } from "./guest_host.ts";
import type { HostContext } from "./lab_host.ts";
import type { QemuKernel } from "./qemu_image.ts";

interface Machine {
  readonly command: readonly string[];
  readonly parameters: string;
}

const x86 = ["qemu-system-x86_64", "-cpu", "Westmere"];

const machines: Readonly<Record<QemuKernel, Machine>> = {
  apparmor: { command: x86, parameters: "console=ttyS0" },
  selinux: { command: x86, parameters: "console=ttyS0 security=selinux" },
  aarch64: {
    command: ["qemu-system-aarch64", "-machine", "virt", "-cpu", "cortex-a72"],
    parameters: "console=ttyAMA0",
  },
};

export class QemuHost extends GuestHost {
  readonly #machine: Machine;

  constructor(context: HostContext, number: number, image: string, kernel: QemuKernel) {
    super(context, number, image);
    this.#machine = machines[kernel];
  }

  override async create(): Promise<void> {
    await super.create();
    await must([
      "mkfs.ext4",
      "-q",
      "-d",
      this.context.shared,
      `${this.folder}/files/shared.raw`,
      "4G",
    ]);
  }

  protected override kernelCommand(
    parameters: readonly string[],
    macs: readonly string[],
  ): string[] {
    const folder = parentOf(this.image);
    const all = [...parameters, this.#machine.parameters, "quiet", "mitigations=off"];
    return [
      ...this.#machine.command,
      ...["-m", "2048", "-smp", "2", "-nodefaults", "-no-reboot", "-display", "none"],
      ...["-serial", "stdio", "-device", "virtio-rng-pci"],
      ...["-kernel", `${folder}/kernel`, "-initrd", `${folder}/initrd`, "-append", all.join(" ")],
      ...["disk", "shared"].flatMap((name) => [
        "-drive",
        `file=${this.folder}/files/${name}.raw,format=raw,if=virtio,cache=unsafe`,
      ]),
      ...macs.flatMap((mac, index) => [
        ...["-netdev", `tap,id=tap${index},ifname=tap${index},script=no,downscript=no`],
        ...["-device", `virtio-net-pci,netdev=tap${index},mac=${mac},romfile=`],
      ]),
    ];
  }
}
