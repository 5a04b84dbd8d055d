package io.quorate.cli.bench.direct;

import io.quorate.cli.bench.load.CallSlot;
import io.quorate.cli.bench.load.Link;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * One connection per storage node, used as one link. An operation goes to the cached leader of its
 * key's group and follows redirects; its latency includes them. Runs on one event loop.
 */
final class DirectLink implements Link, Link.Owner {
  private static final int MAX_REDIRECTS = 4;
  private static final String NOT_LEADER = "not_leader";

  private final Owner owner;
  private final BiFunction<String, Owner, Link> connect;

  private final LongFunction<byte[]> keys;
  private final int capacity;
  private final LeaderTable leaders = new LeaderTable();
  private final List<String> addresses = new ArrayList<>();
  private final List<Link> links = new ArrayList<>();
  private final Map<CallSlot, Integer> redirects = new HashMap<>();
  private boolean ready;

  DirectLink(
      Owner owner,
      BiFunction<String, Owner, Link> connect,
      LongFunction<byte[]> keys,
      int capacity,
      List<String> nodes) {
    this.owner = owner;
    this.connect = connect;
    this.keys = keys;
    this.capacity = capacity;
    nodes.forEach(this::nodeOf);
  }

  /** The index of the node at an address; connects to a new node. */
  private int nodeOf(String address) {
    int known = addresses.indexOf(address);
    if (known >= 0 || addresses.size() == Byte.MAX_VALUE) {
      return known;
    }
    addresses.add(address);
    links.add(connect.apply(address, this));
    return addresses.size() - 1;
  }

  @Override
  public int capacity() {
    return capacity;
  }

  @Override
  public boolean isOpen() {
    return openNear(0) >= 0;
  }

  @Override
  public void send(CallSlot call) {
    int slot = LeaderTable.slot(keys.apply(call.operation().key()));
    links.get(openNear(leaders.node(slot, slot % links.size()))).send(call);
  }

  /** That node if it is connected, else another one, which will redirect; -1 if none is. */
  private int openNear(int wanted) {
    for (int i = 0; i < links.size(); i++) {
      int node = (wanted + i) % links.size();
      if (links.get(node).isOpen()) {
        return node;
      }
    }
    return -1;
  }

  @Override
  public void ended(CallSlot call, @Nullable String error) {
    String leader = call.redirect();
    call.redirectTo(null);
    if (NOT_LEADER.equals(error) && leader != null && follow(call, leader)) {
      return;
    }
    redirects.remove(call);
    owner.ended(call, error);
  }

  /** Follows a redirect; returns whether the call was resent. */
  private boolean follow(CallSlot call, String leader) {
    int times = redirects.merge(call, 1, Integer::sum);
    int node = nodeOf(leader);
    if (node < 0 || times > MAX_REDIRECTS) {
      return false;
    }
    leaders.learn(LeaderTable.slot(keys.apply(call.operation().key())), node);
    if (!links.get(node).isOpen()) {
      return false;
    }
    links.get(node).send(call);
    return true;
  }

  @Override
  public void ready(Link link) {
    long open = links.stream().filter(Link::isOpen).count();
    // Initially, wait for all connections. Later, a lost connection fails only its own calls, so
    // the owner is notified again only after all connections were lost.
    if (ready ? open == 1 : open == links.size()) {
      ready = true;
      owner.ready(this);
    }
  }

  @Override
  public void unreachable(Link link, IOException why) {
    if (!ready) {
      owner.unreachable(this, why);
    }
  }

  @Override
  public void idle() {
    owner.idle();
    flush();
  }

  @Override
  public void flush() {
    links.forEach(Link::flush);
  }

  @Override
  public void abandon(CallSlot call, String error) {
    links.forEach(link -> link.abandon(call, error));
  }

  @Override
  public void close() {
    links.forEach(Link::close);
  }
}
