package io.quorate.client;

/**
 * The bounds of a {@link LiveMap}. Immutable: methods return a modified copy.
 *
 * @param maxBytes of all keys and values together
 */
public record LiveMapOptions(int maxKeys, long maxBytes) {
  /** 100,000 keys and 64 MiB. */
  public static final LiveMapOptions DEFAULT = new LiveMapOptions(100_000, 64L << 20);

  public LiveMapOptions {
    if (maxKeys < 1 || maxBytes < 1) {
      throw new IllegalArgumentException("maxKeys and maxBytes must be at least 1");
    }
  }

  public LiveMapOptions withMaxKeys(int newMaxKeys) {
    return new LiveMapOptions(newMaxKeys, maxBytes);
  }

  public LiveMapOptions withMaxBytes(long newMaxBytes) {
    return new LiveMapOptions(maxKeys, newMaxBytes);
  }
}
