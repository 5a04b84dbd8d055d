package io.quorate.system.bench.neighbours;

import java.io.IOException;

/**
 * A load of the busy tenant.
 *
 * @param title says what one counted operation is
 * @param clients enough to saturate a small cluster
 */
record BusyLoad(String name, String title, Layout layout, int clients, Setup setup) {
  /** Where the tenant's shards are. The quiet tenant is in the first group. */
  enum Layout {
    ONE_SHARD(1, 1),
    TWO_GROUPS(16, 2),
    ONE_GROUP(16, 1);

    final int shards;
    final int groups;

    Layout(int shards, int groups) {
      this.shards = shards;
      this.groups = groups;
    }
  }

  /** Writes the keys that the load needs. */
  interface Setup {
    Clients prepare(BenchTenant tenant) throws Exception;
  }

  /** Creates the clients of a prepared load, which are numbered from 0. */
  interface Clients {
    Client create(int number) throws Exception;
  }

  /** One client, for one thread at a time. */
  interface Client {
    /** Sends the next requests, and returns how many operations have succeeded. */
    long next() throws IOException, InterruptedException;
  }

  BusyLoad(String name, String title, int clients, Setup setup) {
    this(name, title, Layout.ONE_GROUP, clients, setup);
  }
}
