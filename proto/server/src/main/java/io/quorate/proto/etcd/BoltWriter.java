package io.quorate.proto.etcd;

import io.quorate.proto.bytes.Sha256;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.function.Consumer;

/**
 * Writes the pages of a bbolt file in one sequence, and then its SHA-256. The meta pages come first
 * and name the size and the root, so the size is an upper bound that the caller has computed, and
 * the root is the last page. The file has no freelist, like etcd's own: bbolt takes the pages that
 * it can't reach to be free. Not thread-safe.
 */
final class BoltWriter {
  static final int PAGE_BYTES = 4_096;

  /** The two meta pages, and the root. */
  static final int FIXED_PAGES = 3;

  private static final int FORMAT_VERSION = 2;
  private static final long NO_FREELIST = -1;
  private static final int PADDING_STEP_PAGES = 64;

  private final Consumer<byte[]> out;
  private final MessageDigest digest = Sha256.digest();
  private final long rootPage;
  private long nextPage;

  /** An element of a leaf. */
  record Element(byte[] key, byte[] value) {
    int bytes() {
      return Bolt.ELEMENT_BYTES + key.length + value.length;
    }
  }

  /** An element of a branch: a page, and its first key. */
  record Child(byte[] key, long page) {}

  /** Begins a file of exactly this many pages. */
  BoltWriter(long pages, Consumer<byte[]> out) {
    this.out = out;
    this.rootPage = pages - 1;
    for (long transaction = 0; transaction < 2; transaction++) {
      ByteBuffer meta = Bolt.allocate(Bolt.META_BYTES);
      meta.putInt(Bolt.MAGIC).putInt(FORMAT_VERSION).putInt(PAGE_BYTES).putInt(0);
      meta.putLong(rootPage).putLong(0).putLong(NO_FREELIST).putLong(pages).putLong(transaction);
      meta.putLong(Bolt.checksum(meta));
      var _ = write(page(Bolt.META, 0, Bolt.META_BYTES).put(meta.rewind()));
    }
  }

  /** Writes a leaf, and returns its page. */
  long leaf(List<Element> elements) {
    return write(leaf(elements, 0));
  }

  private ByteBuffer leaf(List<Element> elements, int flags) {
    ByteBuffer page =
        page(Bolt.LEAF, elements.size(), elements.stream().mapToInt(Element::bytes).sum());
    int data = page.position() + elements.size() * Bolt.ELEMENT_BYTES;
    for (Element element : elements) {
      int offset = data - page.position();
      page.putInt(flags).putInt(offset).putInt(element.key().length).putInt(element.value().length);
      page.put(data, element.key()).put(data + element.key().length, element.value());
      data += element.key().length + element.value().length;
    }
    return page;
  }

  /** Writes a branch, and returns its page. */
  long branch(List<Child> children) {
    int bytes = children.stream().mapToInt(child -> Bolt.ELEMENT_BYTES + child.key().length).sum();
    ByteBuffer page = page(Bolt.BRANCH, children.size(), bytes);
    int data = page.position() + children.size() * Bolt.ELEMENT_BYTES;
    for (Child child : children) {
      page.putInt(data - page.position()).putInt(child.key().length).putLong(child.page());
      page.put(data, child.key());
      data += child.key().length;
    }
    return write(page);
  }

  private ByteBuffer page(short kind, int elements, int bytes) {
    int pages = (Bolt.PAGE_HEAD_BYTES + bytes + PAGE_BYTES - 1) / PAGE_BYTES;
    return Bolt.allocate(pages * PAGE_BYTES)
        .putLong(nextPage)
        .putShort(kind)
        .putShort((short) elements)
        .putInt(pages - 1);
  }

  @SuppressWarnings("ByteBufferBackingArray") // Each buffer has an array of its own.
  private long write(ByteBuffer pages) {
    long first = nextPage;
    nextPage += pages.capacity() / PAGE_BYTES;
    if (nextPage > rootPage + 1) {
      throw new IllegalStateException("the snapshot exceeds its " + (rootPage + 1) + " pages");
    }
    digest.update(pages.array());
    out.accept(pages.array());
    return first;
  }

  /** Writes some of the free pages before the root, and returns whether any were left. */
  boolean pad() {
    int pages = (int) Math.min(PADDING_STEP_PAGES, rootPage - nextPage);
    if (pages > 0) {
      var _ = write(ByteBuffer.allocate(pages * PAGE_BYTES));
    }
    return pages > 0;
  }

  /**
   * Ends the file, after the free pages.
   *
   * @param buckets the root page of each bucket
   */
  void finish(SortedMap<String, Long> buckets) {
    List<Element> elements = new ArrayList<>();
    buckets.forEach((name, page) ->
        elements.add(
            new Element(
                name.getBytes(StandardCharsets.US_ASCII),
                Bolt.allocate(Bolt.BUCKET_HEAD_BYTES).putLong(page).array())));
    if (write(leaf(elements, Bolt.SUBBUCKET)) != rootPage) {
      throw new IllegalStateException("the root is not page " + rootPage);
    }
    out.accept(digest.digest());
  }
}
