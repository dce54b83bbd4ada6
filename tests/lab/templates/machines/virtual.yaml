tosca_definitions_version: tosca_2_0

description: A virtual machine that says on its console what it finds.

imports:
  - profile: org.khutulun:1.0

service_template:
  inputs:
    image: { type: string, default: /srv/guests/one.qcow2 }
    kernel: { type: string, default: /srv/guests/kernel }
    disk: { type: Size, default: 16 MiB }
    words: { type: string, default: "" }
    content: { type: string, default: data }
    stop: { type: Duration, default: 60 s }
    exclusive: { type: boolean, default: false }
  node_templates:
    vm:
      type: VirtualMachine
      properties:
        memory: 192 MiB
        image: { $get_input: image }
        disk: { $get_input: disk }
        kernel: { $get_input: kernel }
        initrd: /srv/guests/initrd
        kernel_arguments: { $concat: ["console=ttyS0 loglevel=0 ", { $get_input: words }] }
        user_data: "#cloud-config\n#sown\n"
        secrets: { password: key }
        content: { $get_input: content }
        stop_timeout: { $get_input: stop }
        exclusive: { $get_input: exclusive }
