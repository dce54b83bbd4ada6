# Sets up GlusterFS with three replicas and TLS on three Debian hosts, and mounts /mnt/state and /mnt/shared.
# Run it again to rebuild a host that was replaced under its old name. See docs/operate/three-hosts.md.
#
#   ansible-playbook -i h1,h2,h3 three-hosts.yaml
- name: Set up replicated storage
  hosts: all
  gather_facts: false
  any_errors_fatal: true
  vars:
    ansible_python_interpreter: /usr/bin/python3
    ansible_pipelining: true
    bricks: /srv/gluster
    volumes: [state, shared]
    servers: "{{ ansible_play_hosts_all }}"
    # GlusterFS stops working when a certificate expires.
    certificate_days: 18250
    authority: /etc/glusterfs/authority.pem
    # docs/reference/shared-storage.md gives the reasons. The client options let an idle mount notice a dead host before a failover needs it.
    options: >-
      client.ssl on server.ssl on auth.ssl-allow {{ servers | join(',') }}
      network.ping-timeout 5 server.tcp-user-timeout 5 server.keepalive-time 2 server.keepalive-interval 1
      client.tcp-user-timeout 5 client.keepalive-time 2 client.keepalive-interval 1
      cluster.quorum-type auto cluster.heal-timeout 5 cluster.favorite-child-policy majority
      storage.gfid2path off
    # Uploads must leave this percentage of the disk to the state and to databases.
    volume_options: { state: "", shared: storage.reserve 20 }
  tasks:
    - name: Check the list of hosts
      ansible.builtin.assert:
        that: servers | length == 3
        fail_msg: Name exactly three hosts, as in -i h1,h2,h3
        quiet: true
      run_once: true

    - name: Inspect the host
      ansible.builtin.shell: |
        for host in {{ servers | map('quote') | join(' ') }}; do
          getent hosts "$host" > /dev/null || { echo "Cannot resolve $host. Add it to /etc/hosts" >&2; exit 1; }
        done
        for name in {{ volumes | join(' ') }}; do
          ! ls -d {{ bricks | quote }}/$name*/.glusterfs > /dev/null 2>&1 || echo "brick-$name"
          grep -q " /mnt/$name fuse.glusterfs " /proc/mounts && continue
          if mountpoint -q /mnt/$name || [ -n "$(ls -A /mnt/$name 2> /dev/null)" ]; then
            echo "/mnt/$name is in use. Move its files, or unmount it" >&2; exit 1
          fi
        done
        ! test -x /usr/sbin/glusterd || echo installed
        ! test -s {{ authority }} || echo authority
        ! test -d /var/lib/glusterd/vols/state || echo member
      register: found
      changed_when: false

    - name: Choose the host that runs the commands for all hosts
      ansible.builtin.set_fact:
        leader: "{{ (with_bricks + with_authority + servers) | first }}"
      vars:
        facts: "{{ servers | zip(servers | map('extract', hostvars, ['found', 'stdout_lines'])) | list }}"
        with_bricks: "{{ facts | selectattr('1', 'contains', 'brick-state') | map('first') | list }}"
        with_authority: "{{ facts | selectattr('1', 'contains', 'authority') | map('first') | list }}"

    - name: Install GlusterFS
      ansible.builtin.apt:
        name: [glusterfs-server, glusterfs-client, openssl]
        install_recommends: false
        update_cache: "{{ 'installed' not in found.stdout_lines }}"

    - name: Keep other users out of the bricks
      ansible.builtin.file: { path: "{{ bricks }}", state: directory, owner: root, mode: "0700" }

    # Every certificate of this authority can manage the volumes, so it must not sign anything else.
    - name: Create a certificate authority
      ansible.builtin.shell:
        cmd: |
          set -e; umask 077
          openssl req -x509 -newkey rsa:3072 -noenc -subj /CN=glusterfs -days {{ certificate_days }} -keyout - > {{ authority }}.new
          mv {{ authority }}.new {{ authority }}
        creates: "{{ authority }}"
      when: inventory_hostname == leader

    - name: Read the authority
      ansible.builtin.slurp: { src: "{{ authority }}" }
      register: authority_file
      delegate_to: "{{ leader }}"
      run_once: true
      no_log: true

    - name: Store the authority on every host, so that any host can be replaced
      ansible.builtin.copy:
        content: "{{ authority_file.content | b64decode }}"
        dest: "{{ authority }}"
        mode: "0600"
      no_log: true

    - name: Create the host's certificate, and require TLS for management
      ansible.builtin.shell:
        cmd: |
          set -e; umask 077; cd /etc/ssl
          systemctl stop glusterd
          openssl x509 -in {{ authority }} -out glusterfs.ca
          openssl req -new -newkey rsa:3072 -noenc -subj /CN={{ inventory_hostname | quote }} -keyout glusterfs.key |
            openssl x509 -req -CA {{ authority }} -days {{ certificate_days }} -out glusterfs.pem
          # The directory that GlusterFS reads depends on its build.
          ln -sf /etc/ssl/glusterfs.ca /etc/ssl/glusterfs.key /etc/ssl/glusterfs.pem /usr/lib/ssl/
          mkdir -p /var/lib/glusterd
          touch /var/lib/glusterd/secure-access
        creates: /var/lib/glusterd/secure-access

    - name: Give a replacement the identity of the lost host
      when: "'member' in hostvars[leader].found.stdout_lines and 'member' not in found.stdout_lines"
      block:
        - name: Read the identities
          ansible.builtin.shell: grep ^operating-version= /var/lib/glusterd/glusterd.info && gluster pool list
          delegate_to: "{{ leader }}"
          register: pool
          changed_when: false

        - name: Check that the host has the name of the lost host
          ansible.builtin.assert:
            that: inventory_hostname in pool.stdout.split()
            fail_msg: A replacement needs the name of the lost host
            quiet: true

        - name: Write the identities
          ansible.builtin.shell:
            cmd: |
              set -e; systemctl stop glusterd; cd /var/lib/glusterd; mkdir -p peers
              read -r version; read -r heading
              while read -r uuid host state; do
                [ "$host" != localhost ] || host={{ leader | quote }}
                if [ "$host" = {{ inventory_hostname | quote }} ]; then
                  printf 'UUID=%s\n%s\n' "$uuid" "$version" > glusterd.info
                else
                  printf 'uuid=%s\nstate=3\nhostname1=%s\n' "$uuid" "$host" > "peers/$uuid"
                fi
              done
            stdin: "{{ pool.stdout }}"

    - name: Start GlusterFS
      ansible.builtin.systemd: { name: glusterd, state: started, enabled: true }

    # The probes from the other hosts replace the leader's address with its name.
    - name: Connect the hosts
      ansible.builtin.command: gluster peer probe {{ item[1] | quote }}
      delegate_to: "{{ item[0] }}"
      loop: "{{ [leader] | product(others) | list + others | product([leader]) | list }}"
      vars:
        others: "{{ servers | reject('eq', leader) | list }}"
      run_once: true
      when: "'member' not in hostvars[leader].found.stdout_lines"
      register: probe
      until: probe is success
      retries: 15
      delay: 2

    # "force" allows bricks on the root file system.
    - name: Create and start the volumes
      ansible.builtin.shell: |
        set -e
        gluster volume list | grep -qx {{ item }} || gluster --mode=script volume create {{ item }} replica 3 \
          {% for host in servers %}{{ (host ~ ':' ~ bricks ~ '/' ~ item) | quote }} {% endfor %} force
        if gluster volume info {{ item }} | grep -qx 'Status: Started'; then exit 0; fi
        gluster volume set {{ item }} {{ options }} {{ volume_options[item] }}
        gluster volume start {{ item }}
      loop: "{{ volumes }}"
      when: inventory_hostname == leader
      register: volume
      changed_when: volume.stdout != ''
      until: volume is success
      retries: 15
      delay: 2

    # A new brick needs a new path: reset-brick, which would keep the path, fails in GlusterFS 11.1.
    - name: Give a replacement new bricks
      ansible.builtin.shell: |
        host={{ inventory_hostname | quote }}
        old=$(gluster volume info {{ item }} | awk -v host="$host:" '/^Brick[0-9]/ && index($2, host) == 1 { print $2 }')
        gluster --mode=script volume replace-brick {{ item }} "$old" "$host":{{ bricks | quote }}/{{ item }}-$(date +%s) commit force
      loop: "{{ volumes }}"
      when: "('brick-' ~ item) in hostvars[leader].found.stdout_lines | difference(found.stdout_lines)"
      register: brick
      until: brick is success
      retries: 15
      delay: 2

    - name: Mount the volumes at boot
      ansible.builtin.lineinfile:
        path: /etc/fstab
        regexp: '^[^#]\S*\s+/mnt/{{ item }}\s'
        line: "{{ inventory_hostname }}:/{{ item }} /mnt/{{ item }} glusterfs _netdev,nofail,x-systemd.after=glusterd.service 0 0"
      loop: "{{ volumes }}"

    - name: Mount the volumes now
      ansible.builtin.systemd: { name: "mnt-{{ item }}.mount", state: started, daemon_reload: true }
      loop: "{{ volumes }}"
      register: mount
      until: mount is success
      retries: 15
      delay: 2

    - name: Keep other users out of the state
      ansible.builtin.file: { path: /mnt/state, state: directory, mode: "0700" }
      run_once: true

    - name: Write the configuration to disk
      ansible.builtin.command: sync --file-system /etc /var/lib/glusterd
      changed_when: false
