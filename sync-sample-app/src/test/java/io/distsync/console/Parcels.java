package io.distsync.console;

import io.distsync.admin.Action;
import io.distsync.admin.Resource;
import io.distsync.admin.ResourceKind;
import io.distsync.admin.ResourcePage;
import io.distsync.admin.ResourceQuery;
import io.distsync.error.RejectedException;
import java.math.BigDecimal;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/** A kind that the console does not know. Every second page is empty, and each other page repeats a resource. */
final class Parcels implements ResourceKind {

    static final int COUNT = 25;
    static final String SCANNED = "2020-06-15T12:00:00.123Z";

    private static final int PAGE = 4;

    volatile boolean isBroken;

    @Override
    public String name() {
        return "parcels";
    }

    @Override
    public ResourcePage list(ResourceQuery query) {
        if (isBroken) {
            throw new RejectedException("the depot is closed");
        }
        int page = query.cursor() == null ? 0 : Integer.parseInt(query.cursor());
        int first = page / 2 * PAGE;
        List<Resource> resources = IntStream.rangeClosed(first, first + PAGE)
                .mapToObj(index -> parcel("parcel-" + index))
                .filter(parcel -> page % 2 == 1 && parcel.name().contains(query.filter()))
                .toList();
        boolean isLast = page % 2 == 1 && first + PAGE + 1 == COUNT;
        return new ResourcePage(resources, isLast ? null : String.valueOf(page + 1));
    }

    @Override
    public Optional<Resource> find(String id, ResourceQuery query) {
        return Optional.of(parcel(id));
    }

    private static Resource parcel(String id) {
        return Resource.builder(id, id)
                .detail("transitMillis", 90_000)
                .detail("barcode", Long.MAX_VALUE)
                .detail("insured", new BigDecimal("9007199254740993.5"))
                .detail("grams", 12_345.678)
                .detail("note", "Scanned at " + SCANNED + ".")
                .detail("stops", List.of(Map.of("depot", "<b>north</b>")))
                .offer(new Resource.Offer("forward", "", "1", "The parcel leaves the depot."))
                .build();
    }

    /** The endpoint answers with the status 500, which says nothing about the outcome. */
    @Override
    public void perform(Action action) {
        throw new IllegalStateException("the courier has not replied");
    }
}
