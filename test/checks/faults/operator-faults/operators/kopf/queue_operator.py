"""A Kopf operator that tests `troupe chaos operator`. It gives each Queue a token Secret and a settings ConfigMap.

The environment variable BUG selects a planted bug. Without it, the operator is correct. It listens on no port.
Run it with `kopf run --standalone --all-namespaces queue_operator.py`.
"""

import os
import secrets

import kopf
from kubernetes import client, config

BUGS = ("status-first", "blind-retry")
BUG = os.environ.get("BUG", "")
if BUG and BUG not in BUGS:
    raise SystemExit(f"unknown BUG {BUG!r}: expected one of {', '.join(BUGS)}")

GROUP, VERSION, PLURAL = "example.com", "v1", "queues"
RETRY_SECONDS = 1

config.load_kube_config()
core = client.CoreV1Api()
custom = client.CustomObjectsApi()


@kopf.on.login()
def login(**kwargs):
    return kopf.login_with_kubeconfig(**kwargs)


@kopf.on.startup()
def configure(settings, **_):
    settings.posting.enabled = False
    settings.networking.error_backoffs = [RETRY_SECONDS] * 10


@kopf.on.create(GROUP, VERSION, PLURAL, backoff=RETRY_SECONDS)
@kopf.on.update(GROUP, VERSION, PLURAL, backoff=RETRY_SECONDS)
def reconcile(body, reason, **_):
    if needs_token(body, reason):
        if BUG == "status-first":
            # BUG: The status records the token before the Secret exists. After a kill that follows this write, the
            # restarted operator trusts the status and never creates the Secret.
            patch_status(body, {"initialized": True})
        create_token(body)
    write_settings(body)
    ready = {"type": "Ready", "status": "True", "reason": "Configured"}
    patch_status(body, {"initialized": True, "observedGeneration": body.meta["generation"], "conditions": [ready]})


def needs_token(queue, reason):
    if BUG == "status-first":
        return not queue.status.get("initialized")
    if BUG == "blind-retry":
        # BUG: This assumes that the creation handler runs once. If the Secret is stored but answered with 504, Kopf
        # retries the handler, which creates a second Secret.
        return reason == kopf.Reason.CREATE
    existing = core.list_namespaced_secret(queue.meta.namespace).items
    return not any(owner.uid == queue.meta.uid for item in existing for owner in item.metadata.owner_references or [])


def create_token(queue):
    secret = {
        "metadata": {"generateName": f"{queue.meta.name}-token-"},
        "stringData": {"token": secrets.token_hex(16)},
    }
    kopf.append_owner_reference(secret, owner=queue)
    core.create_namespaced_secret(queue.meta.namespace, secret)


def write_settings(queue):
    name = f"{queue.meta.name}-settings"
    settings = {"metadata": {"name": name}, "data": {"maxLength": str(queue.spec["maxLength"])}}
    kopf.append_owner_reference(settings, owner=queue)
    try:
        core.read_namespaced_config_map(name, queue.meta.namespace)
    except client.ApiException as error:
        if error.status != 404:
            raise
        core.create_namespaced_config_map(queue.meta.namespace, settings)
    else:
        core.replace_namespaced_config_map(name, queue.meta.namespace, settings)


def patch_status(queue, status):
    # Kopf's `patch` argument would write the status after marking the change as handled. A kill between those two
    # writes would lose the status.
    custom.patch_namespaced_custom_object_status(
        GROUP, VERSION, queue.meta.namespace, PLURAL, queue.meta.name, {"status": status}
    )
