- hosts: all
  tasks:
    - ansible.builtin.file: { path: /srv/greeting, state: absent }
