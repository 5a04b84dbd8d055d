/** The client that reads and changes catalog records at the catalog leader. */
package io.quorate.gateway.catalog;
