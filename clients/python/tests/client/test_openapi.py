"""Uses a replica through a client that openapi-python-client generates from its OpenAPI document."""

import shutil
import subprocess
import time

import pytest
from client_support import note

GENERATOR = shutil.which("openapi-python-client")


@pytest.mark.skipif(GENERATOR is None, reason="openapi-python-client is not on the PATH; check.sh installs it")
def test_a_generated_client_passes_arguments_to_calls_and_queries(network, tmp_path, monkeypatch):
    url = network.urls[0]
    (tmp_path / "config.json").write_text('{"post_hooks": []}')
    generate = [GENERATOR, "generate", "--url", f"{url}/openapi.json"]
    options = ["--meta", "none", "--output-path", "replica_api", "--config", "config.json", "--fail-on-warning"]
    subprocess.run([*generate, *options], cwd=tmp_path, check=True)
    monkeypatch.syspath_prepend(tmp_path)

    from replica_api import AuthenticatedClient
    from replica_api.api.reads import query
    from replica_api.api.transactions import submit_call
    from replica_api.models import Arguments, Problem, QueryResult, ReceiptDocument

    with AuthenticatedClient(url, network.token().secret) as client:
        entry = Arguments.from_dict(note())
        retry = {"idempotency_key": entry["subject"], "valid_until": str(int(time.time() + 45) * 1_000)}
        receipt = submit_call.sync("logbook", "record", client=client, body=entry, **retry)
        assert isinstance(receipt, ReceiptDocument)
        assert (receipt.status, receipt.events[0].data["subject"]) == ("done", entry["subject"])
        again = submit_call.sync("logbook", "record", client=client, body=entry, **retry)
        assert again.transaction == receipt.transaction

        page = Arguments.from_dict({"after": entry["subject"][:-1], "limit": 1})
        result = query.sync("logbook", "subjects", client=client, body=page, min_height=str(receipt.height))
        assert isinstance(result, QueryResult)
        assert entry["subject"] in str(result.value)

        problem = query.sync("logbook", "subjects", client=client, body=Arguments.from_dict({"limit": "many"}))
        assert isinstance(problem, Problem)
        assert problem.code == "runtime/invalid-arguments"
