#!/usr/bin/env python3
"""Makes the images of the stacks' drill: Debian 12's programs with the names, users, folders and entry scripts of the
official images. It needs root, the tools of .ci/run, gosu, mariadb-client-core, php-mysql and php-xml, and downloads
further packages. SOURCES holds clones of docker-library's postgres, redis and wordpress, of MariaDB's mariadb-docker,
and the program gitea. PostgreSQL 18 comes from conda-forge, with micromamba. An image that STORE already has is kept.
"""
import argparse
import os
import shutil
import tempfile
from collections.abc import Callable, Iterable
from dataclasses import dataclass, field
from pathlib import Path

from layers import SEARCH_PATH, Layer, registry, run, write_layout

HERE = Path(__file__).resolve().parent
ENTRY = "/usr/local/bin/docker-entrypoint.sh"
CONDA_PREFIX = "/opt/postgresql"
Recipe = Callable[[Layer, Path], None]


def busybox(layer: Layer, _: Path) -> None:
    layer.programs("busybox")
    for name in set(run("busybox", "--list").split()) - {"busybox"}:
        layer.at(f"/usr/bin/{name}").symlink_to("busybox")
    for name in ("bin", "sbin", "lib", "lib64"):
        layer.folder(f"/usr/{name}")
        layer.at(name).symlink_to(f"usr/{name}")
    layer.folder("/tmp", mode=0o1777)
    layer.folder("/run")
    layer.folder("/root", mode=0o700)
    layer.at("/var/run").symlink_to("/run")
    layer.users()


def shell(layer: Layer, _: Path) -> None:
    layer.programs("bash sh gosu find tar awk sed grep getent head chown stat mktemp locale")
    layer.installed("libc-bin", "/C.utf8/")


def postgres(layer: Layer, sources: Path) -> None:
    layer.installed("postgresql-15 postgresql-client-15",
                    r"/share/|/(plpgsql|dict_snowball)\.so|/bin/(postgres|initdb|psql|pg_(ctl|isready|dump))$")
    layer.installed("tzdata", "/(UTC|GMT)$")
    with layer.at("/usr/share/postgresql/15/postgresql.conf.sample").open("a") as settings:
        settings.write("listen_addresses = '*'\n")
    postgres_frame(layer, sources)
    layer.folder("/var/lib/postgresql/data", 999, 0o1777)


def postgres_frame(layer: Layer, sources: Path) -> None:
    layer.users(postgres=(999, "/var/lib/postgresql"))
    layer.folder("/var/lib/postgresql", 999, 0o1777)
    layer.folder("/run/postgresql", 999, 0o3777)
    layer.folder("/docker-entrypoint-initdb.d")
    layer.write(ENTRY, (sources / "postgres/docker-entrypoint.sh").read_text())


def postgres_tools(layer: Layer, _: Path) -> None:
    layer.installed("postgresql-client-15", "/bin/pg_(dumpall|restore)$")


def postgres18(layer: Layer, sources: Path) -> None:
    prefix = layer.at(CONDA_PREFIX)
    run("micromamba", "create", "--yes", "--quiet", "--always-copy", "--prefix", prefix,
        "--relocate-prefix", CONDA_PREFIX, "--channel", "conda-forge", "postgresql=18")
    for unneeded in ("conda-meta", "include", "man", "share/doc", "share/man", "share/terminfo"):
        shutil.rmtree(prefix / unneeded, ignore_errors=True)
    for static in prefix.glob("lib/*.a"):
        static.unlink()
    with next(prefix.rglob("postgresql.conf.sample")).open("a") as settings:
        settings.write("listen_addresses = '*'\n")
    postgres_frame(layer, sources)


def redis(layer: Layer, sources: Path) -> None:
    layer.programs("redis-server redis-cli")
    # The official image is compiled with this default.
    layer.write("/usr/local/bin/redis-server", '#!/bin/sh\nexec /usr/bin/redis-server "$@" --protected-mode no\n')
    layer.users(redis=(999, "/data"))
    layer.folder("/data", 999)
    layer.write(ENTRY, (sources / "redis/docker-entrypoint.sh").read_text())


def mariadb(layer: Layer, sources: Path) -> None:
    layer.installed("mariadb-server-core mariadb-client-core",
                    r"\.sql$|/english/|/charsets/|/(mariadb|mariadbd|mariadb-install-db|my_print_defaults|resolveip)$")
    layer.programs("date")
    with tempfile.TemporaryDirectory() as folder:
        Layer(Path(folder)).downloaded("mariadb-client")
        shutil.copy(f"{folder}/usr/bin/mariadb-admin", layer.at("/usr/bin/mysqladmin"))
    layer.write("/usr/bin/pwgen", "#!/bin/sh\nhead -c 32 /dev/urandom | md5sum | head -c 32\n")
    layer.write("/etc/mysql/my.cnf", "[client-server]\nsocket=/run/mysqld/mysqld.sock\n[mariadb]\nskip-name-resolve\n")
    layer.users(mysql=(999, "/var/lib/mysql"))
    layer.folder("/var/lib/mysql", 999)
    layer.folder("/run/mysqld", 999, 0o1777)
    layer.folder("/docker-entrypoint-initdb.d")
    for name in ("docker-entrypoint.sh", "healthcheck.sh"):
        layer.write(f"/usr/local/bin/{name}", (sources / "mariadb-docker/10.11" / name).read_text())


def wordpress(layer: Layer, sources: Path) -> None:
    layer.downloaded("apache2-bin libapr1 libaprutil1 libapache2-mod-php8.2 "
                     "wordpress wordpress-theme-twentytwentyone libjs-underscore")
    modules = ("mpm_prefork", "authz_core", "dir", "mime")
    for module in layer.at("/usr/lib/apache2/modules").glob("mod_*"):
        if module.stem.removeprefix("mod_") not in modules:
            module.unlink()
    extensions = ("mysqlnd", "mysqli", "ctype", "xml")
    layer.installed("php8.2-common php8.2-mysql php8.2-xml php8.2-opcache", rf"/({'|'.join(extensions)}|opcache)\.so")
    layer.installed("tzdata media-types", "/(UTC|zone.tab|tzdata.zi|mime.types)$")
    layer.write("/etc/php/8.2/apache2/php.ini", "display_errors=0\nlog_errors=1\nzend_extension=opcache\n"
                + "".join(f"extension={one}\n" for one in extensions))
    loads = "".join(f"LoadModule {one}_module /usr/lib/apache2/modules/mod_{one}.so\n" for one in modules)
    layer.write("/etc/apache2/apache2.conf", loads + (HERE / "wordpress/apache2.conf").read_text())
    layer.write("/usr/local/bin/apache2-foreground", "#!/bin/sh\nrm -f /run/apache2.pid\nexec apache2 -DFOREGROUND\n")
    site = layer.at("/usr/share/wordpress").rename(layer.at("/usr/src/wordpress"))
    for link in filter(Path.is_symlink, list(site.rglob("*"))):
        target = os.path.normpath(Path("/usr/share/wordpress", link.relative_to(site)).parent / link.readlink())
        link.unlink()
        link.symlink_to(target)
    for own in ("wp-config.php", ".htaccess"):
        (site / own).unlink(missing_ok=True)
    shutil.copy(sources / "wordpress/wp-config-docker.php", site)
    layer.users(**{"www-data": (33, "/var/www")})
    layer.folder("/var/www/html", 33, 0o1777)
    layer.write(ENTRY, (sources / "wordpress/docker-entrypoint.sh").read_text())


def gitea(layer: Layer, sources: Path) -> None:
    layer.downloaded("openssh-server libwrap0")
    layer.programs("git git-upload-pack git-receive-pack ssh-keygen")
    shutil.copy(sources / "gitea", layer.at("/usr/local/bin/gitea"))
    layer.users(git=(1000, "/data/git"), sshd=(22, "/run/sshd"))
    layer.folder("/run/sshd")
    layer.write(ENTRY, (HERE / "gitea/entry.sh").read_text())


def nginx(layer: Layer, _: Path) -> None:
    layer.programs("nginx")
    layer.users(nginx=(101, "/"))
    layer.folder("/var/lib/nginx")
    layer.write("/etc/nginx/nginx.conf", "daemon off; user nginx; events {}\n"
                "http { access_log /dev/stdout; server { listen 80; return 200 $hostname; } }\n")


def s6(layer: Layer, _: Path) -> None:
    layer.downloaded("s6 libs6-2.11 libskarnet2.13 libexecline2.9")
    layer.write("/etc/nsswitch.conf", "passwd: files\ngroup: files\n")
    layer.write("/etc/s6/web/run", "#!/bin/sh\nexec s6-setuidgid nobody sh -c "
                "'id -un >/tmp/index.html && exec httpd -f -p 8000 -h /tmp'\n")


def notes(layer: Layer, _: Path) -> None:
    layer.programs("python3")
    layer.installed("libpython3.11-minimal libpython3.11-stdlib python3-psycopg2")
    layer.write("/notes.py", (HERE / "notes/notes.py").read_text())
    layer.users(notes=(1000, "/"))
    layer.folder("/uploads", 1000)


@dataclass
class Image:
    names: str
    recipes: list[Recipe]
    command: str
    ports: str = ""
    volume: str = ""
    variables: str = ""
    more: dict[str, object] = field(default_factory=dict)

    def settings(self) -> dict[str, object]:
        return {
            "Entrypoint": [Path(ENTRY).name] if shell in self.recipes else [], "Cmd": self.command.split(),
            "Env": [f"PATH={SEARCH_PATH}:/usr/lib/postgresql/15/bin", "LANG=C.UTF-8", *self.variables.split()],
            "ExposedPorts": {f"{port}/tcp": {} for port in self.ports.split()},
            "Volumes": {self.volume: {}} if self.volume else {}, **self.more,
        }


# The further tags are those that `--with` asks for.
IMAGES = {
    "busybox": Image("busybox:latest", [], "sh"),
    "postgres": Image("postgres:15 postgres:17", [shell, postgres], "postgres", "5432", "/var/lib/postgresql/data",
                      "PGDATA=/var/lib/postgresql/data PG_MAJOR=15", {"StopSignal": "SIGINT"}),
    "postgres15": Image("example/postgres:15", [shell, postgres, postgres_tools], "postgres", "5432",
                        "/var/lib/postgresql/data", "PGDATA=/var/lib/postgresql/data PG_MAJOR=15",
                        {"StopSignal": "SIGINT"}),
    "postgres18": Image("example/postgres:18", [shell, postgres18], "postgres", "5432", "/var/lib/postgresql", more={
        "StopSignal": "SIGINT",
        "Env": [f"PATH={SEARCH_PATH}:{CONDA_PREFIX}/bin", "LANG=C.UTF-8", "PGDATA=/var/lib/postgresql/18/docker",
                "PG_MAJOR=18"],
    }),
    "redis": Image("redis:7", [shell, redis], "redis-server", "6379", "/data", more={"WorkingDir": "/data"}),
    "mariadb": Image("mariadb:10.11 mysql:8.4", [shell, mariadb], "mariadbd", "3306", "/var/lib/mysql",
                     "MARIADB_INITDB_SKIP_TZINFO=1"),
    "wordpress": Image("wordpress:6", [shell, wordpress], "apache2-foreground", "80", "/var/www/html",
                       more={"WorkingDir": "/var/www/html", "StopSignal": "SIGWINCH"}),
    "gitea": Image("gitea/gitea:1", [shell, gitea], "gitea web", "22 3000", "/data",
                   "USER=git GITEA_CUSTOM=/data/gitea GITEA_WORK_DIR=/data/gitea"),
    "nginx": Image("nginx:1", [nginx], "nginx", "80", more={"StopSignal": "SIGQUIT"}),
    "s6": Image("example/s6:latest", [s6], "s6-svscan /etc/s6"),
    **{f"notes{version}": Image(f"example/notes:{version}", [notes], "python3 /notes.py", "8000 9000", "/uploads",
                                f"VERSION={version}", {"User": "notes"}) for version in (1, 2)},
}


def layer_of(recipe: Recipe, sources: Path, store: Path) -> Path:
    archive = store / f"{recipe.__name__}.tar.gz"
    if not archive.exists():
        with tempfile.TemporaryDirectory() as folder:
            layer = Layer(Path(folder))
            recipe(layer, sources)
            layer.pack(archive)
    return archive


def publish(keys: Iterable[str], sources: Path, store: Path, port: int) -> None:
    store.mkdir(parents=True, exist_ok=True)
    with registry(store, port):
        for key in (one for one in keys if not (store / one).exists()):
            image, layout = IMAGES[key], store / f"{key}.part"
            write_layout(layout, [layer_of(one, sources, store) for one in (busybox, *image.recipes)], image.settings())
            for name in image.names.split():
                run("skopeo", "--insecure-policy", "copy", "--dest-tls-verify=false", "--dest-no-creds",
                    f"oci:{layout}", f"docker://127.0.0.1:{port}/{'' if '/' in name else 'library/'}{name}")
            layout.rename(store / key)


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("sources", type=Path)
    parser.add_argument("store", type=Path)
    parser.add_argument("images", nargs="*", default=list(IMAGES))
    parser.add_argument("--port", type=int, default=18590)
    options = parser.parse_args()
    publish(options.images, options.sources, options.store.resolve(), options.port)
