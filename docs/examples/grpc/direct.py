"""Writes a key at its leader, and prints the leader's address. Usage: TOKEN=... direct.py NODE CERTS"""

import os
import sys
import time
import uuid
from pathlib import Path

import grpc
from quorate.v1 import kv_pb2, kv_pb2_grpc

address, certs = sys.argv[1], Path(sys.argv[2])
tls = grpc.ssl_channel_credentials(
    root_certificates=(certs / "ca.pem").read_bytes(),
    private_key=(certs / "shop.key").read_bytes(),
    certificate_chain=(certs / "shop.pem").read_bytes(),
)
metadata = [("authorization", "Bearer " + os.environ["TOKEN"])]
# With a request id, the write happens once, however often it is sent.
request = kv_pb2.PutRequest(key=b"city/paris", value=b"Paris", request_id=str(uuid.uuid4()))

for attempts_left in reversed(range(10)):
    with grpc.secure_channel(address, tls) as channel:
        try:
            kv_pb2_grpc.KvStub(channel).Put(request, metadata=metadata, timeout=30)
            print(address)
            break
        except grpc.RpcError as error:
            if error.code() != grpc.StatusCode.UNAVAILABLE or not attempts_left:
                raise
            leader = dict(error.trailing_metadata()).get("quorate-leader")
            if leader:
                address = leader
            else:
                time.sleep(1)  # The group may be electing a leader.
