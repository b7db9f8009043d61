"""Part of terraform.sh. `write` turns a state file into import blocks; `check` verifies their plan, given as JSON."""
import json
import sys
from collections.abc import Iterator
from typing import Any

# The import ids that differ from a resource's own id.
IDS = {
    "aws_iam_group_policy_attachment": "{group}/{policy_arn}",
    "aws_iam_role_policy_attachment": "{role}/{policy_arn}",
    "aws_iam_user_policy_attachment": "{user}/{policy_arn}",
    "aws_iam_user_group_membership": "{user}/{groups[0]}",
    "aws_lambda_alias": "{function_name}/{name}",
    "aws_lambda_permission": "{function_name}/{statement_id}",
    "aws_s3_object": "{bucket}/{key}",
}

# Arguments that the provider never reads from a service.
LOCAL = {"content", "filename", "force_destroy", "publish", "source_code_hash"}


def write(state: dict[str, Any]) -> None:
    for resource in state["resources"]:
        if resource["mode"] == "managed":
            name = IDS.get(resource["type"], "{id}").format(**resource["instances"][0]["attributes"])
            if resource["type"].startswith("aws_sqs_"):
                # The provider accepts only this form of URL. It still sends its requests to the configured endpoint.
                name = "https://sqs.us-east-1.amazonaws.com/" + name.split("/", 3)[3]
            print(f'import {{\n  to = {resource["type"]}.{resource["name"]}\n  id = {json.dumps(name)}\n}}')


def differences(plan: dict[str, Any]) -> Iterator[str]:
    for resource in plan["resource_changes"]:
        change = resource["change"]
        if change["actions"] == ["update"]:
            for name, value in change["after"].items():
                if name not in LOCAL and value != change["before"][name]:
                    yield f'{resource["address"]}.{name}: {change["before"][name]!r} instead of {value!r}'
        elif change["actions"] not in (["no-op"], ["read"]):
            yield f'{resource["address"]}: {change["actions"]}'


if sys.argv[1] == "write":
    write(json.load(sys.stdin))
else:
    sys.exit("\n".join(differences(json.load(sys.stdin))) or None)
