"""Runs a Python handler as a client of Lambda's Runtime API.

It runs on the machine's Python, so annotations that need version 3.9 are quoted."""
import decimal
import importlib
import json
import logging
import os
import socket
import sys
import time
import traceback
import types
from collections.abc import Callable

ENV = dict(os.environ)


class RuntimeApi:
    """A result is pipelined with the request for the next event, so an invocation is one write and one read."""

    def __init__(self, address: str) -> None:
        host, port = address.split(":")
        self._socket = socket.socket()
        self._socket.connect((host.encode(), int(port)))
        self._socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self._reader = self._socket.makefile("rb")
        self._address = address

    def request(self, method: str, path: str, body: bytes = b"") -> bytes:
        head = f"{method} /2018-06-01/runtime/{path} HTTP/1.1\r\nHost: {self._address}\r\nContent-Length: {len(body)}"
        return head.encode() + b"\r\n\r\n" + body

    def send(self, *requests: bytes) -> "tuple[dict[str, str], bytes]":
        """Returns the headers and body of the last response."""
        self._socket.sendall(b"".join(requests))
        return [self._read() for _ in requests][-1]

    def _read(self) -> "tuple[dict[str, str], bytes]":
        if not self._reader.readline():
            sys.exit(1)
        headers = dict(line.decode().rstrip().split(": ", 1) for line in iter(self._reader.readline, b"\r\n"))
        return headers, self._reader.read(int(headers["Content-Length"]))


class LambdaContext:
    def __init__(self, headers: "dict[str, str]") -> None:
        self.aws_request_id = headers["Lambda-Runtime-Aws-Request-Id"]
        self.invoked_function_arn = headers["Lambda-Runtime-Invoked-Function-Arn"]
        self.function_name = ENV["AWS_LAMBDA_FUNCTION_NAME"]
        self.function_version = ENV["AWS_LAMBDA_FUNCTION_VERSION"]
        self.memory_limit_in_mb = ENV["AWS_LAMBDA_FUNCTION_MEMORY_SIZE"]
        self.log_group_name = ENV["AWS_LAMBDA_LOG_GROUP_NAME"]
        self.log_stream_name = ENV["AWS_LAMBDA_LOG_STREAM_NAME"]
        self.identity = types.SimpleNamespace(cognito_identity_id=None, cognito_identity_pool_id=None)
        self.client_context = self.tenant_id = None
        self._deadline = int(headers["Lambda-Runtime-Deadline-Ms"])

    def get_remaining_time_in_millis(self) -> int:
        return max(0, self._deadline - int(time.time() * 1000))

    def log(self, message: object) -> None:
        print(message)


class RuntimeFault(Exception):
    """An error with one of Lambda's own types."""

    def __init__(self, kind: str, message: str) -> None:
        super().__init__(message)
        self.kind = "Runtime." + kind


class ResultEncoder(json.JSONEncoder):
    def default(self, o: object) -> object:
        if isinstance(o, decimal.Decimal):
            return int(o) if o == o.to_integral_value() else float(o)
        return o.decode() if isinstance(o, bytes) else super().default(o)


class RootHandler(logging.StreamHandler):  # type: ignore[type-arg]  # Subscripting it needs Python 3.11.
    """Functions expect the root logger to have a handler, and its records to have the request's id."""

    request_id = ""

    def format(self, record: logging.LogRecord) -> str:
        record.aws_request_id = self.request_id
        return super().format(record)


def describe(error: Exception, request_id: str = "") -> bytes:
    frames = [frame for frame in traceback.extract_tb(error.__traceback__)
              if frame.filename != __file__ and "importlib" not in frame.filename]
    return json.dumps({
        "errorMessage": str(error),
        "errorType": error.kind if isinstance(error, RuntimeFault) else type(error).__name__,
        "requestId": request_id,
        "stackTrace": traceback.format_list(frames),
    }).encode()


def load_handler() -> "Callable[[object, LambdaContext], object]":
    name, _, function = ENV["_HANDLER"].replace("/", ".").lstrip(".").rpartition(".")
    sys.path[0] = ENV["LAMBDA_TASK_ROOT"]
    try:
        module = importlib.import_module(name)
    except ImportError as error:
        raise RuntimeFault("ImportModuleError", f"Unable to import module '{name}': {error}") from error
    except SyntaxError as error:
        raise RuntimeFault("UserCodeSyntaxError", f"Syntax error in module '{name}': {error}") from error
    if not hasattr(module, function):
        raise RuntimeFault("HandlerNotFound", f"Handler '{function}' missing on module '{name}'")
    handler: Callable[[object, LambdaContext], object] = getattr(module, function)
    return handler


def marshal(result: object) -> bytes:
    try:
        return result if isinstance(result, bytes) else json.dumps(result, cls=ResultEncoder).encode()
    except (TypeError, ValueError, OverflowError) as error:
        raise RuntimeFault("MarshalError", f"Unable to marshal response: {error}") from error


def main() -> None:
    api, log = RuntimeApi(ENV["AWS_LAMBDA_RUNTIME_API"]), RootHandler(sys.stdout)
    logging.basicConfig(handlers=[log], format="[%(levelname)s] %(message)s")
    try:
        handler = load_handler()
    except Exception as error:
        api.send(api.request("POST", "init/error", describe(error)))
        sys.exit(1)
    poll = api.request("GET", "invocation/next")
    headers, event = api.send(poll)
    while True:
        context = LambdaContext(headers)
        log.request_id = context.aws_request_id
        if "Lambda-Runtime-Trace-Id" in headers:
            os.environ["_X_AMZN_TRACE_ID"] = headers["Lambda-Runtime-Trace-Id"]
        try:
            outcome, body = "response", marshal(handler(json.loads(event), context))
        except Exception as error:
            outcome, body = "error", describe(error, log.request_id)
        headers, event = api.send(api.request("POST", f"invocation/{log.request_id}/{outcome}", body), poll)


if __name__ == "__main__":
    main()
