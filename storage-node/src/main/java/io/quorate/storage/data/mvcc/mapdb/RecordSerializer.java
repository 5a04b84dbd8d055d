package io.quorate.storage.data.mvcc.mapdb;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Comparator;
import org.mapdb.DataInput2;
import org.mapdb.DataOutput2;

/**
 * Records of MapDB's leaves as {@link RecordBlock}s: a get decodes one record and nothing else.
 * Records have no order.
 */
final class RecordSerializer extends BlockSerializer {

  @Override
  int length(ByteBuffer in, int base, int count) {
    return RecordBlock.length(in, base, count);
  }

  @Override
  RecordBlock block(byte[] raw, int count) {
    return new RecordBlock(raw, count);
  }

  @Override
  public int valueArraySearch(Object records, byte[] one) {
    throw new UnsupportedOperationException("records have no order");
  }

  @Override
  public int valueArraySearch(
      Object records, byte[] one, @SuppressWarnings("rawtypes") Comparator order) {
    throw new UnsupportedOperationException("records have no order");
  }

  @Override
  public Object valueArrayEmpty() {
    return RecordBlock.EMPTY;
  }

  @Override
  public Object valueArrayPut(Object records, int index, byte[] one) {
    return ((RecordBlock) records).insert(index, one);
  }

  @Override
  public Object valueArrayUpdateVal(Object records, int index, byte[] one) {
    return ((RecordBlock) records).replace(index, one);
  }

  @Override
  public Object valueArrayFromArray(Object[] records) {
    return RecordBlock.of(records);
  }

  @Override
  public Object valueArrayCopyOfRange(Object records, int from, int to) {
    return ((RecordBlock) records).range(from, to);
  }

  /** MapDB passes the index after the one to delete. */
  @Override
  public Object valueArrayDeleteValue(Object records, int behind) {
    return ((RecordBlock) records).remove(behind - 1);
  }

  @Override
  public void serialize(DataOutput2 out, byte[] one) throws IOException {
    out.write(one, 0, one.length);
  }

  @Override
  public byte[] deserialize(DataInput2 input, int available) throws IOException {
    byte[] one = new byte[available];
    input.readFully(one);
    return one;
  }
}
