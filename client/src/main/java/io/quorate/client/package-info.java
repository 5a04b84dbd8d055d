/**
 * The Java client of Quorate. Start with {@link io.quorate.client.QuorateClient}.
 *
 * <p>The examples below form one program. A test compiles it, runs it against a cluster, and
 * compares its output with the comments.
 *
 * <pre>{@code
 * import static java.nio.charset.StandardCharsets.UTF_8;
 *
 * import io.quorate.client.*;
 * import io.quorate.proto.error.*;
 * import io.quorate.proto.op.Condition;
 * import java.net.URI;
 * import java.time.Duration;
 * import java.util.*;
 * import java.util.concurrent.*;
 * }</pre>
 *
 * <h2>Signing in</h2>
 *
 * A client connects to one gateway, or to a load balancer in front of several. It is thread-safe:
 * create one and share it. Signing in returns an access token that is valid for some minutes. The
 * client refreshes it automatically until the session expires after 12 hours.
 *
 * <pre>{@code
 * QuorateClient client = QuorateClient.builder(URI.create("http://127.0.0.1:8080")).build();
 * client.auth().login("default", "admin", password);
 * System.out.println(client.auth().whoami().tenant()); // prints default
 * }</pre>
 *
 * <h2>Writing and reading</h2>
 *
 * Keys and values are bytes; a key may also be given as text, which is encoded as UTF-8. A get
 * returns the value, the revision of the key's last write, and its version: the number of writes
 * since the key was created.
 *
 * <pre>{@code
 * Kv kv = client.kv();
 * WriteResult first = kv.put("tutorial/city", "Paris".getBytes(UTF_8));
 * System.out.println(first.created()); // prints true
 * KeyValue city = kv.get("tutorial/city").orElseThrow();
 * System.out.println(city.valueText() + ", version " + city.version()); // prints Paris, version 1
 * System.out.println(kv.get("tutorial/village").isPresent()); // prints false
 * }</pre>
 *
 * A past revision can be read until it is compacted.
 *
 * <pre>{@code
 * kv.put("tutorial/city", "Rome".getBytes(UTF_8));
 * byte[] key = "tutorial/city".getBytes(UTF_8);
 * ReadOptions before = ReadOptions.atRevision(first.modRevision());
 * System.out.println(kv.get(key, before).orElseThrow().valueText()); // prints Paris
 * }</pre>
 *
 * <h2>Conditions</h2>
 *
 * A write can require its key to be absent, to exist, or to be unchanged since it was read
 * (compare-and-swap). If the condition does not hold, the write is rejected, and the error has the
 * key's current revision.
 *
 * <pre>{@code
 * KeyValue read = kv.get(key).orElseThrow();
 * kv.put(key, "Lima".getBytes(UTF_8)); // somebody else was faster
 * try {
 *   Condition unchanged = new Condition.Revisions(new long[] {read.modRevision()});
 *   kv.put(key, "Oslo".getBytes(UTF_8), unchanged);
 * } catch (QuorateException e) {
 *   System.out.println(e.code()); // prints PRECONDITION_FAILED
 *   long now = ProblemDetails.of(e).orElseThrow().currentRevision().orElseThrow();
 *   System.out.println(now > read.modRevision()); // prints true
 * }
 * System.out.println(kv.delete(key, Condition.EXISTS)); // prints true
 * }</pre>
 *
 * <h2>Counters and logs</h2>
 *
 * Increments and appends are atomic on the server, so they need no compare-and-swap loop.
 *
 * <pre>{@code
 * kv.increment("tutorial/visits", 1);
 * System.out.println(kv.increment("tutorial/visits", 41).count()); // prints 42
 * kv.append("tutorial/log", "one;".getBytes(UTF_8));
 * kv.append("tutorial/log", "two;".getBytes(UTF_8));
 * System.out.println(kv.get("tutorial/log").orElseThrow().valueText()); // prints one;two;
 * }</pre>
 *
 * <h2>Transactions</h2>
 *
 * A transaction changes several keys atomically. They must be in one shard, as keys with the same
 * <code>{tag}</code> are. A failed comparison is a result, not an error.
 *
 * <pre>{@code
 * kv.put("{order-7}/state", "open".getBytes(UTF_8));
 * Transaction pay =
 *     Transaction.when()
 *         .value("{order-7}/state", "open".getBytes(UTF_8))
 *         .then()
 *         .put("{order-7}/state", "paid".getBytes(UTF_8))
 *         .increment("{order-7}/payments", 1)
 *         .otherwise()
 *         .get("{order-7}/state")
 *         .build();
 * TransactionResult paid = kv.commit(pay);
 * System.out.println("payment " + paid.counted(1).count()); // prints payment 1
 * TransactionResult again = kv.commit(pay);
 * System.out.println(again.succeeded()); // prints false
 * System.out.println(again.got(0).map(KeyValue::valueText).orElse("absent")); // prints paid
 * }</pre>
 *
 * <h2>Batches and scans</h2>
 *
 * A {@link io.quorate.client.Batch} saves round trips. Each of its operations succeeds or fails
 * separately. The results are in the order of the operations.
 *
 * <pre>{@code
 * Batch batch = new Batch();
 * for (String name : List.of("a", "b", "c", "d")) {
 *   batch.put(("tutorial/row/" + name).getBytes(UTF_8), ("<" + name + ">").getBytes(UTF_8));
 * }
 * System.out.println(kv.batch(batch).stream().allMatch(BatchResult::ok)); // prints true
 * }</pre>
 *
 * A scan iterates over keys in order and fetches pages lazily. All pages are read at the same
 * revisions, so concurrent writes do not affect it. A scan needs no closing.
 *
 * <pre>{@code
 * ScanRequest rows = ScanRequest.prefix("tutorial/row/".getBytes(UTF_8)).withPageSize(2);
 * List<String> values = kv.scan(rows).stream().map(KeyValue::valueText).limit(3).toList();
 * System.out.println(values); // prints [<a>, <b>, <c>]
 * Page page = kv.page(rows.withReverse(true).withKeysOnly(true), 1, null);
 * System.out.println(page.items().get(0).keyText()); // prints tutorial/row/d
 * }</pre>
 *
 * <h2>Watches</h2>
 *
 * A watch delivers every change that is acknowledged after it was opened, exactly once. The changes
 * of one transaction arrive in one event. The watch reconnects and resumes after connection and
 * server failures. Each event has a resume token, from which a restarted program can continue. A
 * watch can also start from a page's {@code revisions}: scan first, then watch from there.
 *
 * <pre>{@code
 * WatchRequest jobs = WatchRequest.prefix("tutorial/jobs/".getBytes(UTF_8));
 * String token;
 * try (Watch watch = kv.watch(jobs)) {
 *   kv.put("tutorial/jobs/1", "sweep".getBytes(UTF_8));
 *   WatchEvent event = watch.next();
 *   System.out.println(event.changes().get(0).put().valueText()); // prints sweep
 *   token = event.resumeToken();
 * }
 * kv.put("tutorial/jobs/2", "dust".getBytes(UTF_8)); // while nobody watches
 * try (Watch watch = kv.watch(jobs.after(token))) {
 *   System.out.println(watch.next().changes().get(0).put().valueText()); // prints dust
 *   System.out.println(watch.next(Duration.ofMillis(10)).isPresent()); // prints false
 * }
 * }</pre>
 *
 * <h2>TTLs and leases</h2>
 *
 * A key with a TTL expires after that time: never earlier, but possibly later. A key can also be
 * attached to a lease, which lives as long as it is renewed. A held lease is renewed automatically.
 * Closing it deletes its keys; if the process dies, they are deleted when the lease expires.
 *
 * <pre>{@code
 * PutOptions halfMinute = PutOptions.DEFAULT.endsAfter(Duration.ofSeconds(30));
 * kv.put("tutorial/session", "s-1".getBytes(UTF_8), halfMinute);
 * KeyValue session = kv.get("tutorial/session").orElseThrow();
 * System.out.println(session.end().expiresInMs() <= 30_000); // prints true
 *
 * try (Lease lease = client.leases().hold(Duration.ofSeconds(15))) {
 *   lease.onLost().thenAccept(why -> System.err.println("stop working: " + why));
 *   kv.put("tutorial/worker", "here".getBytes(UTF_8), PutOptions.DEFAULT.endsWith(lease));
 *   System.out.println(kv.get("tutorial/worker").isPresent()); // prints true
 * }
 * }</pre>
 *
 * <h2>Locks and elections</h2>
 *
 * A lock has one holder at a time, and waiters acquire it in FIFO order. A holder that was paused
 * can lose the lock without noticing. So the protected resource must check the fencing token, which
 * increases with each holder. For keys with the lock's name as their tag, the cluster can do that
 * check: a transaction that starts with {@code whileHeld()} succeeds only while the lock is held.
 *
 * <pre>{@code
 * try (Lock lock = client.locks().lock("nightly", Duration.ofSeconds(15))) {
 *   Transaction done =
 *       lock.whileHeld().then().put("{nightly}/last-run", "today".getBytes(UTF_8)).build();
 *   System.out.println(kv.commit(done).succeeded()); // prints true
 *   Optional<Lock> other = client.locks().tryLock("nightly", Duration.ofSeconds(15));
 *   System.out.println(other.isPresent()); // prints false
 * }
 * }</pre>
 *
 * An election is a lock whose holder publishes a value, such as its address.
 *
 * <pre>{@code
 * byte[] address = "10.0.0.7:80".getBytes(UTF_8);
 * try (Leadership term = client.elections().campaign("main", address, Duration.ofSeconds(15))) {
 *   Leader leader = client.elections().leader("main").orElseThrow();
 *   System.out.println(new String(leader.value(), UTF_8)); // prints 10.0.0.7:80
 *   System.out.println(leader.fencingToken() == term.fencingToken()); // prints true
 * }
 * System.out.println(client.elections().leader("main").isPresent()); // prints false
 * }</pre>
 *
 * <h2>Errors</h2>
 *
 * Every failure is a {@link io.quorate.proto.error.QuorateException} with a code from {@link
 * io.quorate.proto.error.ErrorCode}. The client retries transient errors, up to 8 attempts within
 * 10 seconds by default. Writes carry an idempotency key, so a retry never applies one twice.
 * {@code OUTCOME_UNKNOWN} means that no attempt got a definite response: the write may or may not
 * have been applied.
 *
 * <pre>{@code
 * kv.put("tutorial/name", "no number".getBytes(UTF_8));
 * try {
 *   kv.increment("tutorial/name", 1);
 * } catch (QuorateException e) {
 *   switch (e.code()) {
 *     case NOT_A_COUNTER -> System.out.println("no counter"); // prints no counter
 *     case OUTCOME_UNKNOWN -> System.out.println("read it to find out");
 *     default -> throw e;
 *   }
 * }
 * Kv hasty = client.withTimeout(Duration.ofSeconds(2)).kv();
 * System.out.println(hasty.get("tutorial/name").isPresent()); // prints true
 * }</pre>
 *
 * <h2>Asynchronous calls</h2>
 *
 * The key-value and lease calls are also available as futures, with the same guarantees; see {@link
 * io.quorate.client.AsyncClient}. Scans and watches are {@link java.util.concurrent.Flow.Publisher
 * publishers} with backpressure.
 *
 * <pre>{@code
 * AsyncKv async = client.async().kv();
 * CompletableFuture<Counted> one = async.increment("tutorial/hits", 1);
 * CompletableFuture<Counted> another = async.increment("tutorial/hits", 1);
 * long most = one.thenCombine(another, (a, b) -> Math.max(a.count(), b.count())).join();
 * System.out.println(most); // prints 2
 *
 * CompletableFuture<Page> page1 = async.page(rows, 2, null);
 * CompletableFuture<Page> page2 = page1.thenCompose(p -> async.page(rows, 2, p.nextPageToken()));
 * System.out.println(page2.join().items().get(0).keyText()); // prints tutorial/row/c
 * }</pre>
 *
 * <h2>Direct access to storage nodes</h2>
 *
 * If the operator allows it, a client can call storage nodes directly, which saves one hop. The API
 * is the same. A call falls back to the gateway if nodes do not support it, are unavailable, or
 * direct access is disabled. Such a client has its own connections and thread, so close it.
 *
 * <pre>{@code
 * URI server = URI.create("http://127.0.0.1:8080");
 * try (QuorateClient near = QuorateClient.builder(server).direct().build()) {
 *   near.auth().login("default", "admin", password);
 *   System.out.println(near.kv().increment("tutorial/visits", 1).count()); // prints 43
 * }
 * }</pre>
 *
 * <h2>Cleaning up</h2>
 *
 * <pre>{@code
 * System.out.println(kv.deletePrefix("tutorial/".getBytes(UTF_8)) > 0); // prints true
 * kv.deletePrefix("{order-7}/".getBytes(UTF_8));
 * kv.deletePrefix("{nightly}/".getBytes(UTF_8));
 * }</pre>
 */
@NullMarked
package io.quorate.client;

import org.jspecify.annotations.NullMarked;
