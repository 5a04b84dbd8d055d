package io.quorate.storage.data.mvcc;

final class InMemoryStoresTest extends MvccStoreContract {
  @Override
  protected MvccStores stores() {
    return new InMemoryStores();
  }
}
