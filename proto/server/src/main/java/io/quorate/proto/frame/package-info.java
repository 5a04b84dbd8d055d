/** The frames between gateway and storage node: batches of operations for one group. */
package io.quorate.proto.frame;
