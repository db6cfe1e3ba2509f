"""The lab's drills with the names of a site's application servers."""

import re
from typing import Any

from pydantic import BaseModel

from lab.core.site_servers import APPSERVERS
from lab.core.text import Language, Text
from lab.core.topology import Topology

BOTH = "appserver-1 appserver-2"  # stands for all of them
LAB_NAME = re.compile(rf"{BOTH}|appserver-\d")


def use_site_names[Model: BaseModel](drill: Model, topology: Topology) -> Model:
    """Return a copy in whose texts and commands each application server has the site's name."""
    names = topology.aliases | {BOTH: " ".join(host.name for host in topology.group(APPSERVERS))}

    def rename(value: Any) -> Any:
        match value:
            case Text():
                return Text(rename(value.in_(Language.EN)), rename(value.zh))
            case str():
                return LAB_NAME.sub(lambda match: names.get(match[0], match[0]), value)
            case list():
                return [rename(item) for item in value]
            case dict():
                return {key: rename(item) for key, item in value.items()}
            case BaseModel():
                return value.model_copy(update={name: rename(getattr(value, name)) for name in value.model_fields_set})
        return value

    renamed: Model = rename(drill)
    return renamed
