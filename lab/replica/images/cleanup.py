"""Removal of superseded images, to save disk space."""

from collections import defaultdict
from collections.abc import Collection
from dataclasses import dataclass

import docker
from docker.errors import APIError, ImageNotFound

from lab.core.settings import WORKING_FOLDER, LabSettings
from lab.replica.docker.labels import CACHE, NAME, ROOT, is_loaded_from_bundle

SPARE = 1  # superseded images of a kind that are kept: going back to the last commit builds nothing


@dataclass(frozen=True)
class CachedImage:
    """A Docker image that was built from this Git checkout.

    Attributes:
        tag: The image's name, as `repository:hash`.
        created: The creation time in ISO format.
        lab: The name of the lab that owns the image, or "" if all labs share the image.
    """

    tag: str
    created: str
    lab: str

    @property
    def repository(self) -> str:
        """The part of the Docker image's name before the colon, such as `lab-base` in `lab-base:1a2b`."""
        return self.tag.rsplit(":", 1)[0]


def list_obsolete_image_tags(images: Collection[CachedImage], lab: str, current_tags: Collection[str]) -> list[str]:
    """List the tags of outdated Docker images that can be deleted.

    Images of other labs are never listed. For images that all labs share, the newest outdated
    version is not listed either, so that it can be reused.

    Args:
        images: The images to consider.
        lab: The name of this lab.
        current_tags: The tags of the current images, which must not be deleted.
    """
    rebuilt = {tag.rsplit(":", 1)[0] for tag in current_tags}  # the second site's images wait for its return
    own = (image for image in images if image.lab == lab and image.repository in rebuilt)
    lab_tags = [image.tag for image in own if image.tag not in current_tags]
    shared: dict[str, list[CachedImage]] = defaultdict(list)
    for image in images:
        if not image.lab and image.tag not in current_tags:
            shared[image.repository].append(image)
    shared_tags = [
        image.tag
        for group in shared.values()
        for image in sorted(group, key=lambda candidate: candidate.created, reverse=True)[SPARE:]
    ]
    return sorted(lab_tags + shared_tags)


def remove_obsolete_images(
    client: docker.DockerClient, settings: LabSettings, current_tags: Collection[str]
) -> list[str]:
    """Delete the lab's outdated Docker images, and return the deleted tags.

    An image is not deleted if its tag is in `current_tags` or a container still uses it.
    """
    removed = []
    for tag in list_obsolete_image_tags(_list_cached_images(client), settings.name, current_tags):
        try:
            client.images.remove(tag)
            removed.append(tag)
        except APIError, ImageNotFound:
            continue
    return removed


def _list_cached_images(client: docker.DockerClient) -> list[CachedImage]:
    cached = client.images.list(filters={"label": [f"{CACHE}=1", f"{ROOT}={WORKING_FOLDER}"]})
    return [
        CachedImage(tag, image.attrs.get("Created", ""), image.labels.get(NAME, ""))
        for image in cached
        if not is_loaded_from_bundle(image.tags)
        for tag in image.tags
    ]
