tosca_definitions_version: tosca_2_0

description: Whole systems, and what is made outside of the cluster.

metadata:
  khutulun.added: [ Box, Image, Module, SystemContainer, VirtualMachine ]

imports:
- data.yaml
- capabilities.yaml
- relationships.yaml
- nodes.yaml

artifact_types:

  Image:
    description: What a machine is made from, as `machinectl export-tar` or qemu-img make it.
    derived_from: File

node_types:

  SystemContainer:
    description: >-
      A whole system with its own init, under systemd-nspawn. It has the network of its host. Its tree is made from an image once, and
      is data from then on.
    derived_from: Workload
    metadata:
      khutulun.storage: true
    properties:
      image:
        description: The path of a tar file or of a directory on the hosts; or give it the artifact `image`.
        type: string
        required: false
      command:
        description: What is run in place of its init, word by word.
        type: list
        entry_schema: string
        default: []
      environment:
        description: Variables for its init or command, and for what is run inside it.
        type: map
        entry_schema: string
        default: {}
      private_users:
        description: >-
          Whether its users are none of the host's, root included. It then cannot listen on ports below 1024, and its directories need
          a file system that maps ids, such as ext4, XFS or Btrfs.
        type: boolean
        default: true
      nspawn_arguments:
        description: Whatever else systemd-nspawn takes, word by word.
        type: list
        entry_schema: string
        default: []
      content:
        description: >-
          `data`: its tree is never made anew, and a delete sets it aside. `scratch`: it is made anew from another image or on another
          host, and deleted with the service.
        type: string
        default: data
        validation: { $valid_values: [ $value, [ data, scratch ] ] }
      stop_timeout:
        default: 60 s
    attributes:
      machine:
        description: What machinectl calls it.
        type: string
    capabilities:
      enterable: Enterable
    requirements:
    - storage:
        description: The directory that has its tree; where left out, one named NODE-storage is added.
        capability: Usable
        node: Directory
        relationship: Uses
        count_range: [ 0, 1 ]

  VirtualMachine:
    description: >-
      A machine that libvirt runs. Its disk is made from an image once, and is data from then on. `image`, `iso`, `kernel`, `initrd`,
      `user_data` and `network_config` may be artifacts of these names.
    derived_from: Workload
    metadata:
      khutulun.storage: true
    properties:
      memory:
        description: The memory of the guest; the placer sets as much aside.
        required: true
      cpus:
        description: What the placer sets aside; the guest has the next whole number of processors.
        required: true
        default: 1.0
        validation: { $greater_than: [ $value, 0.0 ] }
      image:
        description: >-
          The path of a qcow2 or raw file on the hosts. The disk is a layer over it, so it has to stay as it is. An artifact is copied
          into the disk instead.
        type: string
        required: false
      disk:
        description: The size of its disk; that of the image where left out. A disk grows, and is never shrunk.
        type: Size
        required: false
      iso:
        description: The path of a CD on the hosts. It is booted if the disk cannot be, and the machine has a screen for virt-viewer.
        type: string
        required: false
      kernel:
        description: The path of a kernel on the hosts, which is booted without a boot loader.
        type: string
        required: false
      initrd:
        description: The path of the initial file system for that kernel.
        type: string
        required: false
      kernel_arguments:
        description: The command line of that kernel.
        type: string
        required: false
      firmware:
        description: What it boots by. On aarch64 it is always UEFI. Secure Boot is off.
        type: string
        default: bios
        validation: { $valid_values: [ $value, [ bios, uefi ] ] }
      bridge:
        description: A bridge of the host, such as br0, on which it has an address of its own in place of ports of its host.
        type: string
        required: false
      user_data:
        description: For cloud-init, which does most of it at the first boot alone.
        type: string
        required: false
      network_config:
        description: For cloud-init, in place of DHCP.
        type: string
        required: false
      secrets:
        description: >-
          Secrets that the guest has as credentials of systemd, in /run/credentials/@system: the name there to the name of a secret of
          the service's namespace.
      content:
        description: >-
          `data`: its disk is never made anew, and a delete sets it aside. `scratch`: it is made anew from another image or on another
          host, and deleted with the service.
        type: string
        default: data
        validation: { $valid_values: [ $value, [ data, scratch ] ] }
      stop_timeout:
        description: How long the guest may take after its power button is pressed, before its plug is pulled.
        default: 60 s
    attributes:
      machine:
        description: What virsh calls it.
        type: string
    requirements:
    - storage:
        description: The directory that has its disk; where left out, one named NODE-storage is added.
        capability: Usable
        node: Directory
        relationship: Uses
        count_range: [ 0, 1 ]

  Box:
    description: >-
      A container that Distrobox makes for a user. Processes run inside it as if on another distribution, with the network and the
      home of that user. Another image, or other packages or directories, make a new box.
    derived_from: Workload
    properties:
      image:
        description: The image, with its registry. It is pulled if the user lacks it.
        type: string
      packages:
        description: What is installed in it when it is made, by the package manager of its image. Needs Distrobox 1.5 or newer.
        type: list
        entry_schema: string
        default: []
      user:
        description: Whose it is, if the agent runs as root. That user has to linger (loginctl enable-linger).
        type: string
        required: false
      home:
        description: A home of its own, in place of the user's; an absolute path. It is never removed.
        type: string
        required: false
      podman_arguments:
        description: Whatever else podman create takes, word by word.
        type: list
        entry_schema: string
        default: []
    attributes:
      machine:
        description: What distrobox calls it.
        type: string
    capabilities:
      enterable: Enterable

  Module:
    description: >-
      A module of OpenTofu or Terraform; its artifacts are its files, or a tar of them as an Archive. It is applied when it has changed
      or is restarted, and destroyed when it is removed. Its state is in the cluster's, encrypted.
    derived_from: Workload
    properties:
      inputs:
        description: Values of its variables.
        type: map
        entry_schema: string
        default: {}
      environment:
        description: Variables for the program and its providers.
        type: map
        entry_schema: string
        default: {}
      program:
        description: >-
          What runs it: OpenTofu 1.8 or newer. A name that begins with "terraform" cannot encrypt, so the module needs a backend of its
          own.
        type: string
        default: tofu
      provider_mirror:
        description: A directory on the hosts as `tofu providers mirror` makes it. Providers then come from nowhere else.
        type: string
        required: false
      state_key:
        description: The name of the secret that its state is encrypted with; 16 characters or more. Keep a copy, and never change it.
        type: string
        default: state-key
      exclusive:
        default: true
        validation: { $equal: [ $value, true ] }
    attributes:
      outputs:
        description: Its outputs, except for sensitive ones; what is not a text is JSON.
        type: map
        entry_schema: string
