# Logs each operation with its inputs, in order. Like many such scripts, this one has no shebang line.
[[ -n $NOTE ]] && echo "$NOTE" >>/var/log/simple
