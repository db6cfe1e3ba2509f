"""docs/schemas/ is what the models say, and accepts the project's own files. `make generate` writes it again."""

import json
from pkgutil import resolve_name

import jsonschema
import pytest

from lab.core.settings import PROJECT
from lab.core.yamlfile import json_schema, load_yaml_unvalidated

FOLDER = PROJECT / "docs" / "schemas"
SCHEMAS = {
    "site": ("lab.site.values:SiteFile", "lab/site/example/site.yml"),
    "change": ("lab.verify.change.planned:ChangeFile", "changes/*.yml"),
    "clauses": ("lab.plan.files:ClausesFile", "lab/**/plan/clauses/*.yml"),
    "procedure": ("lab.plan.files:ProcedureFile", "lab/**/plan/procedures/*.yml"),
    "production": ("lab.plan.production:InventoryFile", "ansible/inventory/production.example/hosts.yml"),
    "details": ("lab.training.dossier.details:HospitalFormDetails", "lab/training/dossier/details.yml"),
    "drill": ("lab.training.drills.drill:Drill", "lab/training/drills/scenarios/*.yml"),
    "exercise": ("lab.training.exercises.programme:ExerciseConfig", "tests/unit/training/exercises/exercise.yml"),
    "roles": ("lab.plan.files:RolesFile", "lab/plan/roles.yml"),
    "traits": ("lab.plan.traits:TraitsFile", "lab/plan/traits.yml"),
    "departures": ("lab.plan.departures:DeparturesFile", "lab/plan/departures.yml"),
    "struck": ("lab.plan.files:ExclusionsFile", "lab/site/example/plan/struck.yml"),
}


def schema(name: str) -> dict:
    return json_schema(resolve_name(SCHEMAS[name][0]))


@pytest.mark.style
@pytest.mark.parametrize("name", SCHEMAS)
def test_the_schema_is_current_and_tells_good_files_from_bad(name: str) -> None:
    assert json.loads((FOLDER / f"{name}.json").read_bytes()) == schema(name), "run `make generate`"
    validator = jsonschema.Draft202012Validator(schema(name))
    documents = [load_yaml_unvalidated(path) for path in PROJECT.glob(SCHEMAS[name][1])]
    for document in documents:
        validator.validate(document)
    assert not validator.is_valid({**documents[0], "misspelt": 1})


if __name__ == "__main__":
    for each in SCHEMAS:
        (FOLDER / f"{each}.json").write_text(json.dumps(schema(each), indent=1, ensure_ascii=False) + "\n", "utf-8")
