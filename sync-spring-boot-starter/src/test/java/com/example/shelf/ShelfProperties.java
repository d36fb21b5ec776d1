package com.example.shelf;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

@ConfigurationProperties("sync.book-shelf")
record ShelfProperties(@DefaultValue("top") String name) {}
