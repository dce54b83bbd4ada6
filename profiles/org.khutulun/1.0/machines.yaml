tosca_definitions_version: tosca_2_0

description: System containers, virtual machines, and infrastructure outside the cluster.

metadata:
  khutulun.added: [ Box, Image, Module, SystemContainer, VirtualMachine ]

imports:
- data.yaml
- capabilities.yaml
- relationships.yaml
- nodes.yaml

artifact_types:

  Image:
    description: A machine image, as created by `machinectl export-tar` or qemu-img.
    derived_from: File

node_types:

  SystemContainer:
    description: >-
      A full operating system with its own init, run by systemd-nspawn on the host's network. Its root file system is
      created once from an image, and is then treated as persistent data.
    derived_from: Workload
    metadata:
      khutulun.storage: true
    properties:
      image:
        description: The path of a tar file or a directory on the hosts. Alternatively, provide the artifact `image`.
        type: string
        required: false
      command:
        description: The command to run instead of the init system, as a list of arguments.
        type: list
        entry_schema: string
        default: []
      environment:
        description: Environment variables for the init system or command, and for commands run inside the container.
        type: map
        entry_schema: string
        default: {}
      private_users:
        description: >-
          Whether the container has its own user namespace, so that its root user is not the host's root. It then cannot
          listen on ports below 1024, and its directories need a file system with id mapping, such as ext4, XFS or
          Btrfs.
        type: boolean
        default: true
      nspawn_arguments:
        description: Additional arguments for systemd-nspawn.
        type: list
        entry_schema: string
        default: []
      content:
        description: >-
          With `data`, the root file system is never recreated, and deleting the service sets it aside. With `scratch`,
          it is recreated for a new image or host, and is deleted with the service.
        type: string
        default: data
        validation: { $valid_values: [ $value, [ data, scratch ] ] }
      stop_timeout:
        default: 60 s
    attributes:
      machine:
        description: The machine's name in machinectl.
        type: string
    capabilities:
      enterable: Enterable
    requirements:
    - storage:
        description: The directory that holds the root file system. If omitted, a directory named NODE-storage is added.
        capability: Usable
        node: Directory
        relationship: Uses
        count_range: [ 0, 1 ]

  VirtualMachine:
    description: >-
      A virtual machine run by libvirt. Its disk is created once from an image, and is then treated as persistent data.
      `image`, `iso`, `kernel`, `initrd`, `user_data` and `network_config` can also be provided as artifacts with those
      names.
    derived_from: Workload
    metadata:
      khutulun.storage: true
    properties:
      memory:
        description: The guest's memory. Placement reserves the same amount on the host.
        required: true
      cpus:
        description: The number of CPUs that placement reserves. The guest gets this number rounded up.
        required: true
        default: 1.0
        validation: { $greater_than: [ $value, 0.0 ] }
      image:
        description: >-
          The path of a qcow2 or raw image on the hosts. The disk is an overlay on this file, so the file must not
          change. An image artifact is copied into the disk instead.
        type: string
        required: false
      disk:
        description: The disk's size. Defaults to the image's size. A disk can grow, but is never shrunk.
        type: Size
        required: false
      iso:
        description: >-
          The path of an ISO image on the hosts. The machine boots from it if the disk is not bootable, and gets a
          display for virt-viewer.
        type: string
        required: false
      kernel:
        description: The path of a kernel on the hosts, which is booted without a boot loader.
        type: string
        required: false
      initrd:
        description: The path of the initial RAM disk for `kernel`.
        type: string
        required: false
      kernel_arguments:
        description: The command line for `kernel`.
        type: string
        required: false
      firmware:
        description: The boot firmware. On aarch64 it is always UEFI. Secure Boot is off.
        type: string
        default: bios
        validation: { $valid_values: [ $value, [ bios, uefi ] ] }
      bridge:
        description: >-
          A host bridge such as br0. The machine then has its own address on the bridge, instead of forwarded host
          ports.
        type: string
        required: false
      user_data:
        description: The cloud-init user data. Most of it is applied only at the first boot.
        type: string
        required: false
      network_config:
        description: The cloud-init network configuration, used instead of DHCP.
        type: string
        required: false
      secrets:
        description: >-
          Secrets that the guest receives as systemd credentials in /run/credentials/@system. Maps each credential name
          to a secret in the service's namespace.
      content:
        description: >-
          With `data`, the disk is never recreated, and deleting the service sets it aside. With `scratch`, it is
          recreated for a new image or host, and is deleted with the service.
        type: string
        default: data
        validation: { $valid_values: [ $value, [ data, scratch ] ] }
      stop_timeout:
        description: How long the guest may take to shut down before it is forcibly powered off.
        default: 60 s
    attributes:
      machine:
        description: The domain's name in virsh.
        type: string
    requirements:
    - storage:
        description: The directory that holds the disk. If omitted, a directory named NODE-storage is added.
        capability: Usable
        node: Directory
        relationship: Uses
        count_range: [ 0, 1 ]

  Box:
    description: >-
      A Distrobox container for a user. Processes inside it run on the image's distribution, with the host's network and
      the user's home directory. Changing the image, packages or directories recreates the box.
    derived_from: Workload
    properties:
      image:
        description: The image name, including its registry. The image is pulled if the user does not have it.
        type: string
      packages:
        description: >-
          Packages that the image's package manager installs when the box is created. Needs Distrobox 1.5 or newer.
        type: list
        entry_schema: string
        default: []
      user:
        description: >-
          The user who owns the box, if the agent runs as root. That user needs lingering (loginctl enable-linger).
        type: string
        required: false
      home:
        description: The absolute path of a separate home directory for the box. The directory is never removed.
        type: string
        required: false
      podman_arguments:
        description: Additional arguments for podman create.
        type: list
        entry_schema: string
        default: []
    attributes:
      machine:
        description: The box's name in distrobox.
        type: string
    capabilities:
      enterable: Enterable

  Module:
    description: >-
      An OpenTofu or Terraform module. Its artifacts are the module's files, or an Archive of them. The module is
      applied when it changes or is restarted, and destroyed when it is removed. Its state is stored encrypted in the
      cluster's shared storage.
    derived_from: Workload
    properties:
      inputs:
        description: Values for the module's input variables.
        type: map
        entry_schema: string
        default: {}
      environment:
        description: Environment variables for the program and its providers.
        type: map
        entry_schema: string
        default: {}
      program:
        description: >-
          The program that applies the module, normally OpenTofu 1.8 or newer. A program whose name starts with
          "terraform" cannot encrypt state, so the module then needs its own backend.
        type: string
        default: tofu
      provider_mirror:
        description: >-
          A directory on the hosts that `tofu providers mirror` created. If set, providers are installed only from this
          directory.
        type: string
        required: false
      state_key:
        description: >-
          The name of the secret that encrypts the module's state. The secret needs at least 16 characters. Keep a copy,
          and never change it.
        type: string
        default: state-key
      exclusive:
        default: true
        validation: { $equal: [ $value, true ] }
    attributes:
      outputs:
        description: The module's outputs, except sensitive outputs. Values that are not strings are encoded as JSON.
        type: map
        entry_schema: string
