package io.distsync.sample.cache;

record Product(String name, long priceCents) {}
