"""Runs a compose project with Docker or with Khutulun."""
import subprocess


def run(command, check=True, **options):
    result = subprocess.run(command, shell=isinstance(command, str), text=True, capture_output=True, **options)
    if check and result.returncode:
        raise SystemExit(f"{command} failed:\n{result.stdout}{result.stderr}")
    return result.stdout.strip()


class Engine:
    def containers(self, project, service):
        return run([self.program, "ps", "-q", "--filter", "name=" + self.prefix(project, service)]).split()

    def shell(self, project, service, script):
        container = self.containers(project, service)[0]
        return run([self.program, "exec", container, "/bin/sh", "-c", script + "\ntrue"])


class Docker(Engine):
    program = "docker"

    def prefix(self, project, service):
        return f"^{project}-{service}-"

    def up(self, project):
        run("docker compose up --build --detach", cwd=project)

    def down(self, project, options=""):
        run(f"docker compose down {options}", cwd=project)


class Khutulun(Engine):
    program = "podman"

    def prefix(self, project, service):
        return f"^khutulun.{project}.{service}-[0-9]"

    def up(self, project):
        run(f"khutulun service deploy {project} ./{project}")

    def down(self, project, options=""):
        run(f"khutulun service delete {project} {options}")
