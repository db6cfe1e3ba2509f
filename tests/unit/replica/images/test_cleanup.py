"""Pruning of superseded images."""

from lab.replica.images.cleanup import CachedImage, list_obsolete_image_tags

NEW, OLD, OLDER, OLDEST = (f"2026-11-{day:02}T00:00:00Z" for day in (9, 8, 7, 6))


def test_only_this_labs_old_images_are_removed() -> None:
    images = [
        CachedImage("lab-x-a:1", OLD, "x"),
        CachedImage("lab-x-a:2", NEW, "x"),
        CachedImage("lab-x-standby:1", OLD, "x"),  # not in use now, and not superseded
        CachedImage("lab-y-a:1", OLDEST, "y"),
    ]
    assert list_obsolete_image_tags(images, "x", {"lab-x-a:2"}) == ["lab-x-a:1"]


def test_the_newest_superseded_shared_image_is_kept() -> None:
    images = [CachedImage(f"lab-db:{n}", when, "") for n, when in enumerate((OLDEST, OLDER, OLD, NEW))]
    assert list_obsolete_image_tags(images, "x", {"lab-db:3"}) == ["lab-db:0", "lab-db:1"]


def test_protected_images_are_kept_at_any_age() -> None:
    images = [CachedImage("lab-db:1", OLDEST, ""), CachedImage("lab-db:2", OLD, ""), CachedImage("lab-db:3", NEW, "")]
    assert list_obsolete_image_tags(images, "x", {"lab-db:1"}) == ["lab-db:2"]


def test_repositories_are_pruned_independently() -> None:
    images = [CachedImage("lab-db:1", OLD, ""), CachedImage("lab-bmc:1", OLDEST, "")]
    assert list_obsolete_image_tags(images, "x", set()) == []
