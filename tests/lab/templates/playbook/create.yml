- hosts: all
  tasks:
    - ansible.builtin.copy: { dest: /srv/greeting, content: "{{ lookup('env', 'TEXT') }}\n" }
