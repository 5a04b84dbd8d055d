package io.quorate.proto.etcd;

import io.quorate.proto.etcd.BoltWriter.Child;
import io.quorate.proto.etcd.BoltWriter.Element;
import java.util.ArrayList;
import java.util.List;

/**
 * Bulk-loads one bucket's B+tree from ascending keys of up to 18 bytes. It buffers one node of each
 * level. Not thread-safe.
 */
final class BoltTree {
  /**
   * A leaf spans many pages, so that the rest of its last page is small in any order of the
   * elements. That makes {@link #maxPages} tight. bbolt splits such a leaf when it first changes.
   */
  private static final int LEAF_BYTES = 128 << 10;

  /** A branch with one child more than this still fits into one page. */
  private static final int FAN_OUT = 100;

  private static final int MAX_LEVELS = 8;

  private final BoltWriter file;
  private final List<Element> leaf = new ArrayList<>();
  private final List<List<Child>> levels = new ArrayList<>();
  private int leafBytes;

  BoltTree(BoltWriter file) {
    this.file = file;
  }

  /** The most pages that a tree takes whose elements have so many bytes, with their heads. */
  static long maxPages(long bytes) {
    long leaves = bytes / LEAF_BYTES + 1;
    long leafPages = (bytes + leaves * Bolt.PAGE_HEAD_BYTES) / BoltWriter.PAGE_BYTES + leaves;
    return leafPages + leaves / (FAN_OUT - 1) + Math.min(MAX_LEVELS, leaves - 1);
  }

  void add(byte[] key, byte[] value) {
    Element element = new Element(key, value);
    leaf.add(element);
    leafBytes += element.bytes();
    if (leafBytes >= LEAF_BYTES) {
      writeLeaf();
    }
  }

  private void writeLeaf() {
    addChild(0, new Child(leaf.get(0).key(), file.leaf(leaf)));
    leaf.clear();
    leafBytes = 0;
  }

  private void addChild(int level, Child child) {
    if (level == levels.size()) {
      levels.add(new ArrayList<>());
    }
    List<Child> children = levels.get(level);
    children.add(child);
    // Two stay for the last branch, since bbolt panics when it rebalances an only child.
    if (children.size() == FAN_OUT + 2) {
      writeBranch(level, children.subList(0, FAN_OUT));
    }
  }

  private void writeBranch(int level, List<Child> children) {
    Child branch = new Child(children.get(0).key(), file.branch(children));
    children.clear();
    addChild(level + 1, branch);
  }

  /** Writes the buffered nodes, and returns the root page. */
  long finish() {
    if (levels.isEmpty()) {
      return file.leaf(leaf);
    }
    if (!leaf.isEmpty()) {
      writeLeaf();
    }
    int level = 0;
    for (; levels.get(level).size() > 1; level++) {
      writeBranch(level, levels.get(level));
    }
    return levels.get(level).get(0).page();
  }
}
