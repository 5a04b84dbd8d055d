package io.quorate.storage.data.mvcc.mapdb;

import io.quorate.storage.data.mvcc.MvccStoreContract;
import io.quorate.storage.data.mvcc.MvccStores;

final class MapDbStoresTest extends MvccStoreContract {
  @Override
  protected MvccStores stores() {
    return new MapDbStores(BackgroundRateLimit.UNLIMITED);
  }
}
