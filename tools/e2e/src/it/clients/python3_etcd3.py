"""Exercises a cluster with python-etcd3 and checks each response. Arguments: host, port, number of members."""

import sys
import tempfile

import etcd3


def keys(client):
    client.put("a", "1")
    assert client.get("a")[0] == b"1"
    assert client.get("none") == (None, None)
    assert not client.put_if_not_exists("a", "2")
    assert client.replace("a", "1", "2")
    client.put("p/1", "x")
    client.put("p/2", "y")
    assert [value for value, _ in client.get_prefix("p/", sort_order="descend")] == [b"y", b"x"]
    assert [meta.key for _, meta in client.get_range("p/1", "p/2")] == [b"p/1"]
    assert client.delete("p/1")
    assert not client.delete("p/1")
    assert client.delete_prefix("p/").deleted == 1


def transactions(client):
    does = client.transactions
    done, answers = client.transaction(
        compare=[does.value("a") == "2", does.version("a") > 0, does.create("none") == 0],
        success=[does.put("a", "3"), does.get("a")],
        failure=[does.delete("a")],
    )
    assert done and answers[1][0][0] == b"3"
    done, answers = client.transaction(
        compare=[does.value("a") == "2"], success=[], failure=[does.get("a")]
    )
    assert not done and answers[0][0][0] == b"3"


def leases(client):
    lease = client.lease(60)
    client.put("leased", "x", lease)
    assert client.get_lease_info(lease.id).grantedTTL == 60
    assert lease.granted_ttl == 60 and lease.remaining_ttl > 50 and lease.keys == [b"leased"]
    assert lease.refresh()[0].TTL == 60
    lease.revoke()
    assert client.get("leased") == (None, None)


def watches(client):
    events, cancel = client.watch_prefix("w/")
    client.put("w/1", "x")
    client.delete("w/1")
    one = next(events)
    assert isinstance(one, etcd3.events.PutEvent) and (one.key, one.value) == (b"w/1", b"x")
    assert isinstance(next(events), etcd3.events.DeleteEvent)
    cancel()
    events, cancel = client.watch("w/1", start_revision=one.mod_revision)
    assert next(events).mod_revision == one.mod_revision
    cancel()


def locks(client):
    with client.lock("lock", ttl=20) as lock:
        assert lock.is_acquired()
    assert not lock.is_acquired()


def maintenance(client, count):
    members = list(client.members)
    assert len(members) == count and all(member.client_urls for member in members)
    status = client.status()
    assert status.version.startswith("3.") and status.db_size > 0 and status.leader
    assert list(client.list_alarms()) == []
    assert client.hash() is not None
    client.defragment()
    _, meta = client.get("a")
    client.compact(meta.mod_revision)
    with tempfile.TemporaryFile() as file:
        client.snapshot(file)
        assert file.tell() > 0


def main(host, port, count):
    client = etcd3.client(host=host, port=int(port), timeout=60)
    keys(client)
    transactions(client)
    leases(client)
    watches(client)
    locks(client)
    maintenance(client, int(count))
    print("all is as it should be")


main(*sys.argv[1:])
