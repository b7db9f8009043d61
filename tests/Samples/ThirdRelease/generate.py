#!/usr/bin/env python3
"""Makes the sample of a release with holders. See README.md.

    QUIL='dotnet path/to/quil.dll' generate.py FOLDER
"""
import json
import os
import pathlib
import subprocess
import sys
import tarfile

sys.dont_write_bytecode = True
sys.path.insert(0, str(pathlib.Path(__file__).parent / "../SecondRelease"))
import generate as second  # noqa: E402 (needs the path)
from generate import QUIL, WORK, policy, wait  # noqa: E402

second.PORT = int(os.environ.get("BASE_PORT", 17400))
APP = {
    "app.conf": "name = tally\nmain = index.js\nbindings { TOTALS { actor = Total }, ROWS { bucket = rows } }\n",
    "index.js": """
export class Total {
  constructor(ctx) { this.storage = ctx.storage; }
  get() { return this.storage.get('sum'); }
  async set(sum) { await this.storage.put('sum', sum); await this.storage.setAlarm(Date.UTC(2100, 0)); }
  alarm() {}
}
export default {
  async handler(event, { env }) {
    const total = env.TOTALS.getByName('all');
    if (event.sum) await total.set(event.sum);
    return [await total.get(), env.UNIT];
  },
  async map(object) { return Number(await object.text()); },
  reduce(results) { return results.reduce((a, b) => a + b); },
};
"""}

def store_roles(home):
    role, group = {"RoleName": "clerk"}, {"GroupName": "office"}
    home.call("iam/CreateRole", **role, AssumeRolePolicyDocument=policy(
        {"Effect": "Allow", "Principal": {"AWS": home.arn}, "Action": "sts:AssumeRole"}))
    arn = home.call("iam/CreatePolicy", PolicyName="list", PolicyDocument=policy(
        {"Effect": "Allow", "Action": "sqs:ListQueues", "Resource": "*"}))["Policy"]["Arn"]
    home.call("iam/CreateGroup", **group)
    for kind, name in ("Role", role), ("Group", group):
        home.call(f"iam/Attach{kind}Policy", **name, PolicyArn=arn)
        home.expect_admin(f"os/iam/Get{kind}", name)
        home.expect_admin(f"os/iam/ListAttached{kind}Policies", name)
    home.expect_admin("os/iam/GetPolicyVersion", {"PolicyArn": arn, "VersionId": "v1"})

def store_app(home):
    s3 = home.aws("s3")
    s3.create_bucket(Bucket="rows")
    for number in "20", "22":
        s3.put_object(Bucket="rows", Key="in/" + number, Body=number)
    (WORK / "app").mkdir()
    for name, text in APP.items():
        (WORK / "app" / name).write_text(text)
    home.quil("app", "deploy", WORK / "app")
    subprocess.run([*QUIL, "app", "secret", "set", "tally", "UNIT", "--home", home.path], input=b"kg", check=True)
    wait("the actor", lambda: "kg" in str(home.api("apps/tally/invoke", {"sum": 7})))
    home.expect_admin("apps/tally/actors/state")
    home.expect_admin("apps/tally/invoke", {}, only=["outcome", "body"])
    job = "apps/tally/jobs/" + home.api("apps/tally/jobs", {"over": "rows/in/", "out": "rows/out/"})["id"]
    wait("the job", lambda: home.api(job)["state"] == "Succeeded")
    home.expect_object(home.api(job)["result"], b"42")
    home.expected["table"].append({"operation": "app-jobs/List", "input": {"App": "tally"}, "answer": {
        "Jobs": [{"Spec": {"Id": home.api(job)["id"]}, "Objects": 2}]}})

def store(home):
    store_app(home)  # First, because the app is in the recorded list of users.
    second.store_everything(home)
    store_roles(home)
    home.request(1, "/api/v1/sparql/update?atomic=true",
                 b"DELETE { ?a <urn:knows> ?b } INSERT { ?b <urn:met> ?a } WHERE { ?a <urn:knows> ?b }",
                 "application/sparql-update")
    second.record_statements(home)
    home.expected["phrase"] = json.loads(home.quil("account", "phrase", "-o", "json"))["phrase"]

def fill(home, contents):
    wait("the holders", lambda: [one["state"] for one in home.api("storage/status")["holders"]] == 3 * ["Healthy"])
    contents(home)
    home.quil("storage", "code", "2/3")
    home.quil("account", "backup")
    home.quil("storage", "status", "--wait")
    home.expected["head"] = home.api("frames/head")["number"]
    home.save()

def pack(home):
    with tarfile.open(WORK / "account.tar.gz", "w:gz") as tar:
        for path in sorted(home.path.rglob("*")):
            if path.is_file() and path.name != "node.log" and path.suffix not in (".token", ".lock"):
                assert bytes(WORK) not in path.read_bytes(), f"{path} contains a path of this machine"
                entry = tarfile.TarInfo(str(path.relative_to(home.path)))
                entry.size, entry.mode, entry.mtime = path.stat().st_size, 0o600, int(path.stat().st_mtime)
                with path.open("rb") as file:
                    tar.addfile(entry, file)

def main(contents):
    home = second.Home("account", 1)
    with subprocess.Popen([*QUIL, "up", "--nodes", "1", "--holders", "3", "--home", home.path,
                           "--base-port", str(second.PORT)], stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL) as up:
        try:
            fill(home, contents)
        finally:
            up.terminate()
    home.quil("backup", "create", WORK / "backup")
    (WORK / "backup").rename(home.path / "backup")
    pack(home)

if __name__ == "__main__":
    main(store)
