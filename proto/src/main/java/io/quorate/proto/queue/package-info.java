/** The wait queues behind locks and elections: their names, keys and order. */
package io.quorate.proto.queue;
