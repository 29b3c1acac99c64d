"""Calls every cluster-wide list function of the Python client for the API versions that the cluster serves."""
import sys

import kubernetes
from kubernetes import client, config

config.load_kube_config()
kinds = objects = failures = 0
for api_name in sorted(name for name in dir(client) if name.endswith("Api") and name != "CustomObjectsApi"):
    api = getattr(client, api_name)()
    for name in dir(api):
        if not name.startswith("list_") or "namespaced" in name or "_with" in name:
            continue
        try:
            objects += len(getattr(api, name)().items)
            kinds += 1
        except Exception as error:
            if getattr(error, "status", None) == 404 and ("alpha" in api_name or "beta" in api_name):
                continue
            failures += 1
            print(f"{api_name}.{name} failed: {str(error)[:500]}")
print(f"The Python client {kubernetes.__version__} listed {objects} objects of {kinds} kinds; {failures} lists failed")
sys.exit(1 if failures or not objects else 0)
