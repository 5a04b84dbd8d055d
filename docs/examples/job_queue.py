"""A job queue: a job is a key below jobs/, and a worker claims it with a key below claims/.

Call work(str.upper) in several processes, and add jobs with `quorate kv put jobs/0001 hello`.
A worker exits if a call fails or its lease is lost, so run it under a supervisor.

A claim ends with its worker's lease. Each result is stored once, but a job runs again if its
worker dies before finish(), so make any other effects of the handler safe to repeat.
"""

import time
import quorate
from quorate import compare, op

client = quorate.Client()

def take(lease):
    """Claims and returns the first unclaimed job. Returns None if no job is available."""
    with client.lock("jobs"):
        claims = {record.key for record in client.scan("claims/", keys_only=True)}
        for job in client.scan("jobs/", limit=len(claims) + 1):
            claim = b"claims/" + job.key
            if claim not in claims:
                claimed = client.transaction(when=[compare.exists(job.key), compare.absent(claim)],
                                             then=[op.put(claim, "", lease=lease.id)])
                return job if claimed else None

def finish(lease, job, result):
    """Stores the result and removes the job, unless the claim has expired."""
    claim = b"claims/" + job.key
    client.transaction(when=[compare.lease(claim, lease.id)],
                       then=[op.put(b"results/" + job.key, result), op.delete(job.key), op.delete(claim)])

def work(handle):
    with client.lease(ttl=10) as lease:
        while not lease.lost:
            if job := take(lease):
                finish(lease, job, handle(job.text))
            else:
                time.sleep(1)
